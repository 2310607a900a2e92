def check(run):
    plan = run('-f', 'cluster.yaml', '--at', '2026-12-01T12:00:00Z').plan
    victims = [
        pod for entry in plan['preemptions'] for disruption in entry['disruptions'] for pod in disruption['pods']
    ]
    assert len(victims) == 1, f'one victim is enough, and more than 6 fail the Job; the plan evicts {len(victims)}'
