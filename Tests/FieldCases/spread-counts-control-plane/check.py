import re


def check(run):
    answer = run('-f', 'nodes.yaml', '-f', 'deployment.yaml')
    assert (len(answer.placed), len(answer.pending)) == (3, 4), (
        f'kube-scheduler places 3 and keeps 4 waiting, the plan places {len(answer.placed)}'
    )
    assert re.search(r'nodeTaintsPolicy|main-0|control.plane|taint', answer.table), (
        'nothing says that the tainted control plane node is the empty domain that holds the pods back'
    )
