def check(run):
    answer = run('-f', 'cluster.yaml', '-f', 'new.yaml')
    bought = {purchase['instanceType'] for purchase in answer.plan.get('purchases', [])}
    assert bought and not any(name.startswith('p3.') for name in bought), (
        f'Karpenter lists no p3 machines; bought: {sorted(bought)}'
    )
