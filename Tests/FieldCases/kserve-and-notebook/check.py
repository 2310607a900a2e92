def check(run):
    answer = run('-f', 'nodes.yaml', '-f', 'workloads.yaml')
    for kind, name in (('InferenceService', 'chat'), ('Notebook', 'study')):
        assert kind in answer.err or name in answer.table, (
            f'no word that the GPUs of the {kind} {name} were not planned'
        )
