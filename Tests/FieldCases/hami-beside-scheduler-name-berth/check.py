def check(run):
    answer = run("-f", "input.yaml")
    assert "ml/direct" in answer.pending, "HAMi's device plugin would refuse this pod"
    assert "CardsOfAgent" in answer.table, "the plan does not say what to change in the pod"
    assert "UnservedShares" in answer.table, "the plan does not say that HAMi's scheduler must be listed"
