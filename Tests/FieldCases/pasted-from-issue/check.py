import re


def check(run):
    for file in ('fence.yaml', 'prompt.yaml'):
        answer = run('-f', 'nodes.yaml', '-f', file)
        if 'default/pasted' in answer.placed:
            continue
        assert answer.code != 0, f'{file}: exit code 0, though the only manifest could not be read'
        assert re.search(r'line 1\b|:1\b|fence|markdown|prompt', answer.err, re.I), (
            f'{file}: the message does not lead to line 1'
        )
