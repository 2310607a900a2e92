def check(run):
    plan = run("-f", "input.yaml", "--config", "../../../examples/pools-spot.yaml").plan
    saving = plan["checkpointSavings"][0]["savingPerHourUSD"]
    assert saving > 40, f"three nodes save only {saving} USD an hour"
