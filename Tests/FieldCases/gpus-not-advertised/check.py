import re


def check(run):
    answer = run('-f', 'cluster.json')
    assert 'default/digits' in answer.pending, 'the pod is placed on a node that allocates no GPU'
    assert re.search(r'device.?plugin|driver|advertis|report', answer.table + answer.err, re.I), (
        'the user is told that no node has a GPU; nothing says that this machine has one that its device '
        'plugin does not report'
    )
