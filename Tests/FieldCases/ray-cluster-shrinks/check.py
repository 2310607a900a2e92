def check(run):
    preemptions = run('-f', 'ray-snapshot.json').plan['preemptions']
    victims = [pod for preemption in preemptions for stop in preemption['disruptions'] for pod in stop['pods']]
    assert len(victims) == 1 and 'worker' in victims[0], f'one worker is enough, but the plan evicts {victims}'
