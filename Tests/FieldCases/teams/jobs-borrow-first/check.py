def check(run):
    def plan(*more):
        return run('-f', 'cluster.yaml', '--config', 'berth.yaml', *more)

    def victims(*more):
        preemptions = plan('-f', 'take-back.yaml', *more).plan['preemptions']
        return [pod for preemption in preemptions for stop in preemption['disruptions'] for pod in stop['pods']]

    assert victims() == ['a/train'], f'the job is the borrower, but the plan evicts {victims()}'
    assert victims('-f', 'budget.yaml') == ['a/chat-0'], 'beside a job that cannot be stopped, the replicas borrow'
    assert plan('-f', 'bare.yaml').placed == {'a/bare': 'n1'}, "the team's job keeps its bare pod off free GPUs"
