def check(run):
    answer = run('-f', 'snapshot.yaml', '-f', 'new.yaml')
    if answer.code in (0, 3):  # Otherwise the file was refused.
        assert answer.plan['summary']['nodes'] == 2, 'the nodes were dropped from the input'
        assert 'ml/next' not in answer.placed, (
            'the running pods were dropped from the input: a new pod is placed on an occupied node'
        )
