DOMAIN = {'x1': 'x1', 'x2': 'x2', 'x3': 'x3', 'x4': 'x4'}


def check(run):
    placed = {
        pod: node
        for pod, node in run('-f', 'cluster.yaml', '--config', 'berth.yaml').placed.items()
        if pod.startswith('default/')
    }
    assert len(placed) == 8, f'{len(placed)} of 8 pods start; all fit'
    for first in range(0, 8, 2):
        ranks = [f'default/train-{rank}' for rank in range(first, first + 2)]
        assert len({DOMAIN[placed[pod]] for pod in ranks}) == 1, f'each 2 ranks need one node; got {placed}'
