import json
import re


def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    told = json.dumps([answer.plan.get('warnings'), answer.plan['pending']]) + answer.err
    assert answer.plan.get('purchases') or re.search(r'NodePool|inf2', told), (
        'no warning and no reason says that the NodePool was left out'
    )
