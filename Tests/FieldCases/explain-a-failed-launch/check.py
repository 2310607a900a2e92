def check(run):
    assert "VcpuLimitExceeded" in run("-f", "input.yaml", "--explain", "ml/chat").table, "the quota is not named"
    assert "VcpuLimitExceeded" in run("-f", "input.yaml").table, "the plan does not name the quota"
