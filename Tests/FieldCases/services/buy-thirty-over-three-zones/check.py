def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'service.yaml', '--config', 'berth.yaml')
    bought = sorted(p['zone'] for p in answer.plan['purchases'] for _ in range(p['nodes']))
    assert [bought.count('us-east-1' + zone) for zone in 'abc'] == [10] * 3, (
        f'30 replicas wait, and the plan buys {len(bought)} machines'
    )
