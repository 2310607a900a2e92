import re


def check(run):
    answer = run('-f', 'snapshot.yaml')
    if answer.placed.get('ml/next') == 'gpu-2':
        return
    assert answer.code not in (0, 3) and re.search(r'utf-?16', answer.err, re.I), 'neither read nor refused as UTF-16'
    assert re.search(r'-encoding|convert|iconv|save|out-file|set-content', answer.err, re.I), \
        'the error does not say how to get UTF-8 out of PowerShell'
