def check(run):
    answer = run('-f', 'cluster.yaml')
    assert not answer.placed, (
        f'no node is in any rack, and kube-scheduler will refuse the pods there; got {answer.placed}'
    )
    assert len(answer.pending) == 2, f'{len(answer.pending)} of 2 pods are said to wait'
