import re


def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    assert answer.pending, 'nothing is pending'
    told = ' '.join(
        entry['message'] + ' ' + (entry['fix'] or {}).get('message', '') for entry in answer.plan['pending']
    )
    assert re.search(r'unhealthy|healthy|capacity|of (its |the )?8\b', told, re.I), (
        'nothing says that a GPU of the node is out of order'
    )
