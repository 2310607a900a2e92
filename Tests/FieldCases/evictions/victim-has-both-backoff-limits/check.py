def check(run):
    plan = run('-f', 'cluster.yaml', '--at', '2026-12-01T12:00:00Z').plan
    victims = [
        pod for entry in plan['preemptions'] for disruption in entry['disruptions'] for pod in disruption['pods']
    ]
    assert victims and all('web' in pod for pod in victims), (
        f'evicting the four pods fails their Job; the victims are {victims}'
    )
