def check(run):
    answer = run('-f', 'nodes.yaml', '-f', 'pod.yaml')
    assert 'ml/typed' in answer.placed or 'kind' in answer.err, (
        'the pod is left out without a finding, because its kind is written "pod"'
    )
