def check(run):
    plan = run('-f', 'input.yaml', '--config', 'berth.yaml').plan
    assert plan['summary']['gpusAllocatable'] == 4, 'the devices are not counted'
    assert "'instanceType': 'box'" in str(plan), 'nothing is bought'
    assert 'UnservedShares' not in str(plan) and 'limits' not in str(plan), 'a false warning or error'
