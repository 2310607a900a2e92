from collections import Counter


def check(run):
    placed = run('-f', 'cluster.yaml', '--config', 'berth.yaml').placed
    assert len(placed) == 9, f'{len(placed)} of 9 pods start; all fit'
    assert Counter(placed.values()) == {'h1': 2, 'h2': 4, 'h3': 3}, f'only this fits; got {placed}'
    split = [
        worker
        for worker in (1, 3, 5, 7)
        if placed[f'default/serve-0-{worker}'] != placed[f'default/serve-0-{worker + 1}']
    ]
    assert not split, (
        f'workers 1-2, 3-4, 5-6 and 7-8 are the slices, the leader is in none; split: {split}; got {placed}'
    )
