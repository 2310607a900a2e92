import re


def check(run):
    answer = run('-f', 'cluster.yaml')
    assert answer.pending or re.search(r'storage ?class', answer.table + answer.err, re.I), (
        'the pod is placed, and nothing says that its claim is not bound or that storage classes are '
        'missing in the input'
    )
