def check(run):
    answer = run('-f', 'input.yaml')
    is_free = not any(one['pricePerHourUSD'] for one in answer.plan['purchases'])
    assert not is_free or 'reservation' in answer.table, 'the machines cost nothing, and no warning says why'
