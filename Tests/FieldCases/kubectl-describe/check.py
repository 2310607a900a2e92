import re


def check(run):
    for file in ('described.txt', 'list.txt'):
        answer = run('-f', file)
        assert answer.code not in (0, 3), f'{file}: accepted, though it holds no object'
        assert re.search(r'-o[ =]?(yaml|json)|--output', answer.err), (
            f'{file}: the error does not say that kubectl needs -o yaml or -o json'
        )
