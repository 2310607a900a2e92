def check(run):
    answer = run('-f', 'nodes.yaml', '-f', 'raycluster.yaml')
    assert answer.pending and not answer.placed, (
        'the Ray head is placed on a node that it does not fit on with its autoscaler container (15.8 + '
        '0.5 of 16 cores)'
    )
