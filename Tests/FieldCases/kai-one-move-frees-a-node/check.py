def check(run):
    answer = run('-f', 'cluster.yaml', '--config', 'berth.yaml')
    fixes = [entry['fix'] for entry in answer.plan['pending'] if entry['pod'].startswith('new-')]
    assert fixes and all(fix and fix['kind'] == 'MovePods' for fix in fixes), (
        f'one pod can move to the other node; the answer is {fixes}'
    )
    assert len(fixes[0]['pods']) == 1, f'1 moved is enough; the answer moves {fixes[0]["pods"]}'
