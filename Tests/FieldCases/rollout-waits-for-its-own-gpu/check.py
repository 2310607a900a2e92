import re


def check(run):
    answer = run('-f', 'cluster.yaml')
    assert answer.pending, 'nothing is pending'
    told = ' '.join(
        entry['message'] + ' ' + (entry['fix'] or {}).get('message', '') for entry in answer.plan['pending']
    )
    assert re.search(r'Recreate|maxUnavailable|maxSurge|rollout|rolling', told, re.I), (
        'neither the reason nor the fix mentions the rollout that blocks itself'
    )
