import re


def check(run):
    answer = run('-f', 'node.json', '-f', 'pod.yaml')
    whole = [
        device
        for placement in answer.plan['placements']
        for device in placement['devices']
        if device['kind'] == 'whole'
    ]
    assert len(whole) < 2, f'the plan promises {len(whole)} whole GPUs on a machine with one card'
    assert answer.placed or re.search(r'\b(one|1) (card|physical|device)|shared|sliced', answer.table), (
        'the pod waits, and the reason does not say that the node has one shared card'
    )
