def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    assert len(answer.placed) == 2 or answer.code == 4, (
        f'{len(answer.placed)} of 2 pods are planned, and the exit code is {answer.code}'
    )
