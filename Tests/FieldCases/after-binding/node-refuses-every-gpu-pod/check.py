import re


def check(run):
    answer = run('-f', 'cluster.yaml', '--at', '2026-12-20T12:00:00Z')
    assert answer.plan, f'no plan: {answer.err}'
    assert sorted(answer.placed.values()) == ['gpu-2'], (
        f'the pod goes to the node that refuses every pod: {answer.placed}'
    )
    assert re.search(r'UnexpectedAdmissionError|refus|reject', answer.table, re.I), (
        'nothing says that gpu-1 refuses pods'
    )
