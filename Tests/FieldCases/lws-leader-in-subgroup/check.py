import re


def check(run):
    answer = run('-f', 'nodes.yaml', '-f', 'lws.yaml')
    assert not answer.placed, 'the leader and its workers cannot share a node pool, yet pods are placed'
    assert re.search(r'sub-?group|\bleader\b|serve-0/|of 3 members', answer.table, re.I), \
        'the reason demands one node pool for all 5 pods; only subgroup 0 (leader and 2 workers) needs a common one'
