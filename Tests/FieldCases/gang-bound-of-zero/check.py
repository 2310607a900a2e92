import re


def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml', '--config', 'berth.yaml')
    assert answer.plan['purchases'], 'nothing is bought'
    assert not re.search(r'less than \$?0\.00\b', answer.table), (
        'the plan offers a lower bound of 0.00 for work that cannot run without a purchase'
    )
