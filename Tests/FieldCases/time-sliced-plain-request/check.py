def check(run):
    answer = run('-f', 'cluster.yaml')
    assert len(answer.placed) == 10, (
        f'{len(answer.pending)} of 10 pods wait, though the node offers 16 time-sliced GPUs'
    )
    kinds = {device['kind'] for placement in answer.plan['placements'] for device in placement['devices']}
    assert 'whole' not in kinds, 'a share of a card is reported as a whole card'
