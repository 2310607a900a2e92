def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml', '--at', '2026-12-20T12:00:00Z')
    assert answer.plan, f'no plan: {answer.err}'
    assert len(answer.placed) == 4, 'not all are placed'
    assert len({node.split('-')[0] for node in answer.placed.values()}) == 1, (
        f'the pods of one ComputeDomain are in two cliques: {answer.placed}'
    )
