def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    assert any('launcher' in pod for pod in answer.pending), (
        'the launcher is left out, and the plan says that everything fits'
    )
