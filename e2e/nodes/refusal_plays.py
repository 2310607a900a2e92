"""A kubelet refuses pods. The first of three nodes is the bad one, because Berth takes equal nodes by name."""

import time

import names
from cluster import until
from machine import GPUs
from scene import Scene, expect, template

# Parts of the kubelet's messages.
BROKEN_PLUGIN = "the driver does not answer"
NO_ALIGNMENT = "Topology locality"
# Berth may lose one pod. After this many, a play stops waiting.
HOPELESS_COUNT = 3
COMPARISON_COUNT = 5
FIRST_PAUSE_SECONDS = 60


def count_lost(scene: Scene, prefix: str, count: int = 1) -> int:
    """Waits until `count` pods run or too many are lost."""
    until(f"{prefix} runs", lambda: len(scene.running(prefix)) >= count or len(scene.refused(prefix)) >= HOPELESS_COUNT)
    lost_count = len(scene.refused(prefix))
    outcome = "runs" if len(scene.running(prefix)) >= count else "still does not run"
    scene.figures.append(f"Berth lost {lost_count}, and the workload {outcome}")
    return lost_count


def expect_one_loss(scene: Scene, lost_count: int, node: str, message: str) -> None:
    expect(lost_count > 0, f"the play tests nothing: Berth sent no pod to {node}")
    expect(lost_count == 1, f"the kubelet of {node} refused {lost_count} pods; expected 1")
    expect_quotes(scene, node, message)


def expect_quotes(scene: Scene, node: str, message: str) -> None:
    event = scene.await_warning(node, names.KUBELET_REFUSED_POD)
    expect(message in event, f"the event does not quote the kubelet: {event}")
    text = scene.cluster.explain(f"node/{node}")
    expect(message in " ".join(text.split()), f"berth explain does not quote the kubelet:\n{text}")


def deployment(scene: Scene) -> None:
    """A device plugin is broken: a Deployment loses one pod. Also counts the losses of kube-scheduler."""
    broken, *_ = scene.cluster.add_nodes(GPUs(is_broken=True), GPUs(), GPUs())
    scene.deployment("gated", 1, template(8))
    lost_count = count_lost(scene, "gated")
    try:
        expect_one_loss(scene, lost_count, broken, BROKEN_PLUGIN)
    finally:
        scene.end_deployment("gated")
        compare_with_kube_scheduler(scene)


def compare_with_kube_scheduler(scene: Scene) -> None:
    """kube-scheduler chooses among equal nodes by chance, so its losses are only printed."""
    counts = []
    for name in (f"plain{turn}" for turn in range(COMPARISON_COUNT)):
        scene.deployment(name, 1, template(8, is_gated=False))
        scene.await_running(name)
        counts.append(len(scene.refused(name)))
        scene.end_deployment(name)
    scene.figures.append(f"kube-scheduler lost {', '.join(map(str, counts))} in {COMPARISON_COUNT} runs")


def gang(scene: Scene) -> None:
    """A device plugin is broken: a gang of 2 loses one pod."""
    broken, *_ = scene.cluster.add_nodes(GPUs(is_broken=True), GPUs(), GPUs())
    scene.gang("pair", 2, template(8))
    expect_one_loss(scene, count_lost(scene, "pair", 2), broken, BROKEN_PLUGIN)


def faulty_node(scene: Scene) -> None:
    """A node that refuses three different GPU pods is faulty, and gets no pod of a fourth size."""
    broken, _ = scene.cluster.add_nodes(GPUs(is_broken=True), GPUs())
    # kube-scheduler sends these, because Berth would stop after the first.
    for count, size in enumerate((4, 2, 1), 1):
        if count == 3:
            # Refusals within the first pause may be one short outage.
            time.sleep(FIRST_PAUSE_SECONDS + 2)
        scene.pod(f"sent-{size}", template(size, is_gated=False, nodeSelector={"kubernetes.io/hostname": broken}))
        until("the kubelet refuses the pod", lambda count=count: len(scene.refused()) == count)
        if count == 1:
            text = scene.cluster.explain(f"node/{broken}")
            expect(names.FAULTY not in text, f"one refusal made the node faulty:\n{text}")
    text = scene.cluster.explain(f"node/{broken}")
    expect(names.FAULTY in text, f"the node is not faulty after three refusals:\n{text}")
    expect_quotes(scene, broken, BROKEN_PLUGIN)
    scene.deployment("next", 1, template(3))
    expect(count_lost(scene, "next") == 0, "Berth sent a pod to the faulty node")


def unknown_numa_policy(scene: Scene) -> None:
    """single-numa-node without NodeResourceTopology: 2 GPUs do not fit into 1 + 1, which costs one pod."""
    crowded, *_ = scene.cluster.add_nodes(*[GPUs(topology_policy="single-numa-node")] * 3)
    for name in ("old-a", "old-b"):
        scene.pod(name, template(3, is_gated=False, nodeName=crowded))
    scene.await_running("old", 2)
    scene.deployment("new", 1, template(2))
    expect_one_loss(scene, count_lost(scene, "new"), crowded, NO_ALIGNMENT)
