def check(run):
    placed = sorted(run("-f", "input.yaml").placed)
    assert placed == ["ml/tune-init-0-0"], f"{placed} start, but the trainers do not fit"
