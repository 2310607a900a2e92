def check(run):
    assert 'mig.config.state' in run('-f', 'input.yaml').table, 'the plan does not name the state of MIG'
