def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    assert 'privileged' in (answer.table + answer.err).lower(), (
        'the pod is placed, and nothing says that HAMi refuses privileged containers'
    )
