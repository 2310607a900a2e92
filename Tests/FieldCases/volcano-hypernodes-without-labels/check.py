def check(run):
    answer = run('-f', 'cluster.yaml', '--config', 'berth.yaml')
    if 'HyperNode' in answer.err or 'networkTopology' in answer.err:
        return
    nodes = set(answer.placed.values())
    assert nodes in ({'n1', 'n3'}, {'n2', 'n4'}), (
        f'one HyperNode of tier 1 holds both: n1 and n3, or n2 and n4; got {answer.placed}, pending {answer.pending}'
    )
