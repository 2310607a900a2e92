def check(run):
    answer = run('-f', 'work.yaml', '--config', 'berth.yaml')
    kinds = {purchase['capacityType'] for purchase in answer.plan['purchases']}
    is_told = any(
        'train' in str(warning) and 'spot' in str(warning).lower() for warning in answer.plan.get('warnings', [])
    )
    assert kinds == {'on-demand'} or kinds and is_told, (
        f'one interruption ends this work; the plan buys {sorted(kinds)} and does not say so'
    )
