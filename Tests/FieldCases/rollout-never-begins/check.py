import re


def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    assert not answer.placed, 'a new pod is placed on the GPU of an old pod that will not stop'
    assert answer.pending, 'nothing is pending'
    told = ' '.join(
        entry['message'] + ' ' + (entry['fix'] or {}).get('message', '') for entry in answer.plan['pending']
    )
    assert re.search(r'Recreate|maxUnavailable|maxSurge|rollout|rolling', told, re.I), (
        'neither the reason nor the fix mentions the rollout that blocks itself'
    )
