def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml', '--config', 'berth.yaml')
    price = answer.plan['bill']['pricePerHourUSD']
    assert not answer.plan['unserved'], 'some pods get no node'
    assert price < 35.31 * 1.02, (
        f'the plan costs {price:.2f} USD an hour; one p4d.24xlarge and one g6.48xlarge run all pods for 35.31'
    )
