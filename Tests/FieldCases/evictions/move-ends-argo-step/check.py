def check(run):
    for file in ('cluster.yaml', 'swapped.yaml'):
        fix = (
            next(
                entry['fix']
                for entry in run('-f', file, '--at', '2026-12-01T12:00:00Z').plan['pending']
                if entry['pod'] == 'new'
            )
            or {}
        )
        assert fix.get('pods') == ['ml/web-0'], f'the replica can move without harm; the fix is: {fix.get("message")}'
