import re


def check(run):
    answer = run('-f', 'snapshot.json', '-f', 'new.yaml')
    hint = r'--all-namespaces|(^|\s|`)-A\b|(one|single|other|all) namespaces?|kube-system'
    assert re.search(hint, answer.err + answer.table), \
        'no hint that the export holds the pods of one namespace only: GPUs that other namespaces use look free'
