import re


def check(run):
    answer = run('-f', 'cluster.yaml', '--at', '2026-12-20T12:00:00Z')
    assert answer.plan, f'no plan: {answer.err}'
    assert not answer.placed, f'placed: {answer.placed}'
    assert not [e for e in answer.plan.get('queue', []) if e['start']['kind'] != 'Unknown'], (
        'a start is promised, but the holders wait for these very pods'
    )
    assert re.search(r'driver', answer.table, re.I), 'the drivers are not named'
