import re


def check(run):
    answer = run('-f', 'cluster.yaml')
    assert 'pipelines/train-step' in answer.pending, 'the pod is placed on a node whose taint it does not tolerate'
    assert re.search(r'nvidia\.com/gpu\W{1,3}true', answer.table), (
        'the reason does not show the value of the taint, where the mistake is'
    )
