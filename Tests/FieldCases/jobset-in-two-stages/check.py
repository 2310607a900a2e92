def check(run):
    result = run("-f", "input.yaml")
    assert list(result.placed) == ["ml/tune-train-0-0"], f"{list(result.placed)} start first"
    assert not result.pending, "a pod that does not exist yet waits"
