def check(run):
    answer = run('-f', 'nodes.json', '-f', 'pods.json', '-f', 'new.yaml')
    assert 'ml/next' not in answer.placed or answer.code not in (0, 3), (
        f'the pod list is unreadable, yet ml/next is placed on {answer.placed["ml/next"]} as if no pod '
        f'ran there (exit code {answer.code})'
    )
