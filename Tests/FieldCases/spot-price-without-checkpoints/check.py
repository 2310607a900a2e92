def check(run):
    table = run('-f', 'job.yaml', '--config', 'berth.yaml').table
    assert 'checkpoint-every' in table, 'the price on spot stands without a word about checkpoints'
