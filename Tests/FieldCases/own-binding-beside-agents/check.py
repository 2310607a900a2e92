def check(run):
    answer = run('-f', 'cluster.yaml')
    assert answer.placed == {'default/control': 'hami'}, f'agents would refuse some of {answer.placed}'
    for scheduler in 'hami-scheduler', 'volcano', 'koord-scheduler', 'default-scheduler':
        assert f'expected {scheduler}' in answer.table, f'no reason names {scheduler}'
