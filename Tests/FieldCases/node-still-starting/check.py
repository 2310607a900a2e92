import re


def check(run):
    answer = run('-f', 'cluster.yaml', '--config', 'berth.yaml', '--at', '2026-11-30T08:15:00Z')
    nodes = sum(purchase['nodes'] for purchase in answer.plan['purchases'])
    assert nodes == 0 or re.search(
        r'starting|start-?up|joined|not ready yet|initiali[sz]', answer.table + answer.err, re.I
    ), f'{nodes} more machine is bought for a pod whose machine has just joined'
