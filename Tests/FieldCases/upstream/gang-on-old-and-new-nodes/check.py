import re


def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml', '--at', '2026-12-30T12:00:00Z')
    assert answer.plan, f'no plan: {answer.err}'
    assert answer.plan.get('purchases'), 'no node is bought for the gang'
    fixes = [pod['fix']['kind'] for pod in answer.plan['pending'] if pod['fix'] and not pod.get('newNode')]
    assert 'AddNodes' not in fixes, 'a member is told to add a node, although the purchase is enough'
    assert not re.search(r'stays? pending', answer.table.splitlines()[0]), (
        'the headline says that the gang starts in part'
    )
