import re


def check(run):
    answer = run('-f', 'nodes.yaml', '-f', 'job.yaml')
    if len(set(answer.placed.values())) == 2:
        return
    text = answer.table + answer.err
    assert re.search(r'schedulerNames?|scheduler names?|--scheduler', text) and 'volcano' in text, \
        'the pods are left out; neither their scheduler nor the setting that includes them is named'
