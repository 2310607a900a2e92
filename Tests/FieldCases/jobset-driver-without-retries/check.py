def check(run):
    table = run("-f", "input.yaml", "--config", "../../../examples/pools-spot.yaml").table
    assert "ends the work of ml/tune-driver-0" in table, "nothing says that the driver is at risk"
