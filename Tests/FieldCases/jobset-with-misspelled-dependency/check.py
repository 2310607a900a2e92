def check(run):
    warnings = run("-f", "input.yaml").err
    assert "trian" in warnings and "Completed" in warnings, f"the warnings are: {warnings}"
