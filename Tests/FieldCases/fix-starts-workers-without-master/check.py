def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    assert answer.pending and not answer.placed, 'a part of the gang is placed'
    kinds = {entry['fix']['kind'] for entry in answer.plan['pending'] if entry['fix']}
    assert 'LowerMinMember' not in kinds, (
        'the fix starts the workers without their master; they would hold GPUs and do nothing'
    )
