def check(run):
    answer = run('-f', 'cluster.yaml', '--at', '2026-12-20T12:00:00Z')
    assert answer.plan, f'no plan: {answer.err}'
    assert sorted(answer.placed.values()) == ['gpu-2'], (
        f'the pod goes back to the node that refused 12 like it: {answer.placed}'
    )
