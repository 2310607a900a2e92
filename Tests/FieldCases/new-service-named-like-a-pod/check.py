def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    said = answer.code == 4 and 'InferenceService' in answer.table + answer.err
    assert answer.pending or said, (
        'the InferenceService is dropped because the name of an unrelated pod begins like its own'
    )
