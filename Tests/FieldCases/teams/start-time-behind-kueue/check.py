import re


def check(run):
    answer = run('-f', 'cluster.yaml', '--at', '2026-12-06T17:00:00Z')
    assert 'large' in answer.table, 'the plan does not name the waiting workload'
    assert re.search(r'2026-12-07|\b(24 ?h|1 ?d)', answer.table), (
        'the plan does not say that the quota is free in 24 hours'
    )
