def check(run):
    for files in (('-f', 'cluster.yaml', '-f', 'lws.yaml'), ('-f', 'cluster.yaml')):
        placed = run(*files).placed
        assert len(placed) == 5, f'{len(placed)} of 5 pods are placed, though all fit ({" ".join(files)})'
        pools = [placed[f'default/serve-0{worker}'].rsplit('-', 1)[0] for worker in ('', '-1', '-2', '-3', '-4')]
        assert pools[0] == 'cpu' and pools[1] == pools[2] != pools[3] == pools[4], (
            f'each subgroup needs a node pool of its own, got {pools}'
        )
