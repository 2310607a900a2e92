def check(run):
    fix = run('-f', 'cluster.yaml').plan['pending'][0]['fix'] or {}
    free = {'h100-a': 1, 'h100-b': 3, 'h100-c': 1}
    for pod, target in zip(
        fix.get('pods', []), fix.get('to', []), strict=False
    ):  # A pod is named <letter of its node><number>-takes-<GPUs>.
        size = int(pod.rsplit('-', 1)[1])
        free['h100-' + pod.split('/')[1][0]] += size
        free[target] -= size
    assert min(free.values()) >= 0, (
        f'a pod does not fit where the fix sends it ({fix["message"]}): free GPUs would be {free}'
    )
    assert max(free.values()) >= 5, f'no node has 5 free GPUs after the fix ({fix})'
