def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml', '--at', '2026-12-20T12:00:00Z')
    assert answer.plan, f'no plan: {answer.err}'
    told = ' '.join(e['message'] + ' ' + (e['fix'] or {}).get('message', '') for e in answer.plan['pending'])
    assert not answer.pending or 'topology-preferred' in told, (
        'the fix is to remove a required topology that the manifest does not have'
    )
