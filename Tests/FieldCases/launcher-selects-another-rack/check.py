import re


def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    assert answer.pending, 'nothing is pending'
    told = ' '.join(
        entry['message'] + ' ' + (entry['fix'] or {}).get('message', '') for entry in answer.plan['pending']
    )
    assert re.search(r'pool|selector|affinity', told, re.I), (
        'the reason counts GPUs, of which there are enough, and does not name the selector'
    )
