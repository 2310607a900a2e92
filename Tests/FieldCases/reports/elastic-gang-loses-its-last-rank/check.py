def check(run):
    table = run('-f', 'input.yaml').table
    assert 'train-3' in table and 'train-1' not in table, 'the gang does not shrink by its last rank'
