def check(run):
    answer = run('-f', 'cluster.yaml', '--config', 'berth.yaml', '--at', '2026-12-27T09:00:00Z')
    assert 'ml/urgent' in answer.pending, f'not pending: {answer.placed}'
    assert 'evict ml/young' not in answer.table or 'minRunSeconds' in answer.table, (
        'the fix evicts a pod that minRunSeconds protects'
    )
