import re


def check(run):
    answer = run('-f', 'nodes.json', '-f', 'pod.yaml')
    assert 'default/digits' in answer.pending, 'the pod needs 2 GPUs on one node, and no node has more than 1'
    assert re.search(r'containers|trainer|viewer|1 ?\+ ?1|\bsum\b', answer.table), \
        'nothing says that the 2 requested GPUs are those of two containers'
