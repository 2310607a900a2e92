def check(run):
    result = run("-f", "input.yaml", "--config", "berth.yaml")
    assert not result.placed and "g5.xlarge" in result.table, "the replica keeps the large node"
    assert run("-f", "input.yaml", "--config", "full.yaml").placed, "the replica waits beside an empty node"
