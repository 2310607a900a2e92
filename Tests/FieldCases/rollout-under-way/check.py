import re


def check(run):
    answer = run('-f', 'cluster.yaml', '--config', 'berth.yaml')
    told = re.search(r'Recreate|maxUnavailable|maxSurge|rollout|rolling', answer.table, re.I)
    assert told or not answer.plan.get('purchases'), (
        'a node is bought for a pod that the rollout will make room for, and nothing says so'
    )
