def check(run):
    assert "tune-train-0" in run("-f", "input.yaml", "--explain", "jobset/tune").table, "the JobSet is not found"
