def check(run):
    placements = run('-f', 'cluster.yaml', '--config', 'berth.yaml').plan['placements']
    cards = [(one['node'], device['index']) for one in placements for device in one['devices']]
    assert cards and len(set(cards)) == len(cards), f'pods share a card that HAMi gives out whole: {cards}'
