def check(run):
    answer = run('-f', 'cluster.json', '-f', 'job.yaml')
    assert answer.plan, f'no plan: {answer.err}'
    placed = [node for pod, node in answer.placed.items() if pod.startswith('vision/finetune')]
    assert len(placed) == 2, f'{len(placed)} of 2 pods are placed, but Kueue admits the Job and it runs'
    assert set(placed) <= set(['reserved-1', 'reserved-2']), (
        f'placed on {sorted(set(placed))}, but Kueue chooses the flavor reserved'
    )
