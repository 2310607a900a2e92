def check(run):
    answer = run('-f', 'cluster.json', '-f', 'job.yaml')
    assert answer.plan, f'no plan: {answer.err}'
    placed = [node for pod, node in answer.placed.items() if pod.startswith('vision/finetune')]
    assert not placed, (
        f'placed on {sorted(set(placed))}, but Kueue chooses the flavor reserved, where the Job does not fit'
    )
    assert any(pod.startswith('vision/finetune') for pod in answer.pending), (
        'the pods of the Job are not listed as pending'
    )
