import json
import re


def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml', '--config', 'berth.yaml')
    told = re.search('price', json.dumps(answer.plan.get('warnings')), re.I)
    assert answer.plan.get('purchases') or answer.plan.get('unserved'), 'the plan says nothing about buying'
    for purchase in answer.plan.get('purchases', []):
        each = purchase['pricePerHourUSD'] / purchase['nodes']
        assert each > 127.82 * 0.9 or purchase.get('priceIsEstimate') or told, (
            f'{each:.2f} USD is shown as certain; in westeurope a machine costs 127.82'
        )
