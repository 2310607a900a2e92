import json


def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml', '--config', 'berth.yaml')
    told = json.dumps(answer.plan.get('warnings')) + answer.err
    bought = {purchase['capacityType'] for purchase in answer.plan.get('purchases', [])}
    assert bought == {'spot'} or 'spot' in told, (
        f'the pool allows spot, but the plan buys {bought} and does not say why'
    )
