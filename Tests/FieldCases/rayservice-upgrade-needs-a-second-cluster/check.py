def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    said = answer.code == 4 and 'llm' in answer.table + answer.err
    assert answer.pending or said, (
        'the change is ignored: an empty plan with exit code 0, although the upgrade would hang'
    )
