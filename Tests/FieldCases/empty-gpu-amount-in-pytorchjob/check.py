def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    assert answer.code != 0 or 'nvidia.com/gpu' in answer.err, (
        'the pods are placed without GPUs, and nothing says that the amount is missing'
    )
