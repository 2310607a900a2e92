import re


def check(run):
    answer = run('-f', 'nodes.yaml', '-f', 'pod.yaml')
    assert re.search(r'pod\.yaml.*\b11\b', answer.err), 'the message does not lead to line 11 of pod.yaml'
    assert re.search(r'\btabs?\b|\\t', answer.err, re.I), 'the message does not say that a tab is in the way'
    assert answer.code != 0, 'exit code 0, though the only manifest could not be read'
