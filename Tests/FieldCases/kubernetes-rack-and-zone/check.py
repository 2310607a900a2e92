def check(run):
    placed = run('-f', 'cluster.yaml').placed
    assert len(placed) == 6, f'{len(placed)} of 6 pods start; both gangs fit'
    assert {placed[f'default/p{i}'] for i in (1, 2, 3)} == {'n4', 'n5', 'n6'}, (
        f'only rack-3 holds the first gang; got {placed}'
    )
