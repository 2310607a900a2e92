def check(run):
    answer = run('-f', 'cluster.yaml')
    assert 'a/half' in answer.pending or answer.plan.get('warnings') or answer.err.strip(), (
        'half a card is promised that nothing will hand to the pod'
    )
