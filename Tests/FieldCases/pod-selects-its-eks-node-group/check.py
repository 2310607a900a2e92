def check(run):
    table = run("-f", "input.yaml", "--config", "berth.yaml").table
    zones = [zone for zone in ("us-east-1a", "us-east-1b") if zone in table.partition("To buy")[2]]
    assert zones == ["us-east-1b"], f"the machines are in {zones}"
