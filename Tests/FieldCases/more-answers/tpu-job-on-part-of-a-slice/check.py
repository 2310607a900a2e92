def check(run):
    answer = run('-f', 'cluster.json', '-f', 'new.json')
    nodes = sorted(answer.placed.values())
    assert nodes == ['host-2', 'host-3'], (
        f'one part is idle; placed on {nodes}, pending: {set(answer.pending.values())}'
    )
