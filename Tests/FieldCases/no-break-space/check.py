import re


def check(run):
    answer = run('-f', 'nodes.yaml', '-f', 'pod.yaml')
    if 'default/pasted' in answer.placed:
        return
    assert re.search(r'break|00a0|nbsp|invisible|white ?space', answer.err, re.I), \
        'the message does not name the no-break space, which no editor shows'
    assert answer.code != 0, 'exit code 0, though the only manifest could not be read'
