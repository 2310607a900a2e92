BLOCK = {'x3': 'b1', 'x5': 'b1', 'x1': 'b1', 'x6': 'b1', 'x2': 'b2', 'x4': 'b2'}


def check(run):
    answer = run('-f', 'cluster.yaml')
    assert not answer.placed or answer.err, (
        'no rack holds 4; the plan spreads the Job over blocks '
        f'{sorted({BLOCK[node] for node in answer.placed.values()})} and gives no warning'
    )
