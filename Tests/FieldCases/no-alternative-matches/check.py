import re


def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    assert answer.pending, 'nothing is pending'
    told = ' '.join(
        entry['message'] + ' ' + (entry['fix'] or {}).get('message', '') for entry in answer.plan['pending']
    )
    assert re.search(r'A100|L4|alternatives', told, re.I), (
        'the reason names only the first alternative, and not what the cluster has'
    )
