def check(run):
    answer = run('-f', 'cluster.yaml', '--config', 'berth.yaml')
    assert not answer.placed, f'no rack holds a slice of 3; got {answer.placed}'
    assert len(answer.pending) == 6, f'{len(answer.pending)} of 6 pods are said to wait'
    full = [
        domain
        for domain in answer.plan['pending'][0]['evidence']['domains']
        if domain['fittingMembers'] >= domain['neededMembers']
    ]
    assert not full, (
        'the reason is no reason: it says that nothing holds the gang and that a domain has room for all '
        f'members: {answer.plan["pending"][0]["message"]}'
    )
