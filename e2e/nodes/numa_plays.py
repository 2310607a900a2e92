"""Kubelets with a NUMA policy, and NodeResourceTopology objects. The plays write these in place of an exporter."""

import collections
import time

from cluster import until
from machine import GPUs
from scene import Scene, expect, is_running, name_of, template

GROUP, VERSION, PLURAL = "topology.node.k8s.io", "v1alpha2", "noderesourcetopologies"
TOPOLOGIES = f"/apis/{GROUP}/{VERSION}/{PLURAL}"
DEFINITION = {
    # A group that ends in k8s.io needs this annotation.
    "metadata": {"name": f"{PLURAL}.{GROUP}", "annotations": {"api-approved.kubernetes.io": "unapproved, for a test"}},
    "spec": {
        "group": GROUP, "scope": "Cluster", "names": {"plural": PLURAL, "kind": "NodeResourceTopology"},
        "versions": [{"name": VERSION, "served": True, "storage": True, "schema": {
            "openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]},
}
CARDS_PER_ZONE = 4
ROUND_COUNT, PODS_PER_ROUND = 4, 5
# Berth has a separate watch for the objects. This is the time that it gets to see them.
WATCH_SECONDS = 1


class Exporter:
    """Reports the cards that the containers really have, but only when it is told to."""

    def __init__(self, scene: Scene, nodes: list[str], policy: str) -> None:
        self.scene, self.nodes = scene, nodes
        if not scene.plane.finds(TOPOLOGIES):
            scene.plane.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", DEFINITION)
            until(f"{PLURAL} are served", lambda: scene.plane.finds(TOPOLOGIES))
            # An exporter is installed before Berth starts.
            scene.cluster.restart_berth()
        for node in nodes:
            scene.create(TOPOLOGIES, {
                "apiVersion": f"{GROUP}/{VERSION}", "kind": "NodeResourceTopology", "metadata": {"name": node},
                "attributes": [{"name": "topologyManagerPolicy", "value": policy},
                               {"name": "topologyManagerScope", "value": "container"}]})
        self.report()

    def report(self) -> None:
        in_use = collections.Counter(
            (pod["spec"]["nodeName"], card // CARDS_PER_ZONE)
            for pod in self.scene.running() for card in self.scene.cards(name_of(pod)))
        for node in self.nodes:
            zones = [{"name": f"node-{zone}", "type": "Node", "resources": [{
                "name": "nvidia.com/gpu", "capacity": str(CARDS_PER_ZONE), "allocatable": str(CARDS_PER_ZONE),
                "available": str(CARDS_PER_ZONE - in_use[node, zone])}]} for zone in (0, 1)]
            self.scene.plane.call("PATCH", f"{TOPOLOGIES}/{node}", {"zones": zones}, "application/merge-patch+json")
        time.sleep(WATCH_SECONDS)


def start(scene: Scene, step: str, sizes: list[int]) -> list[str]:
    """Creates pods at once. Returns those that run, and deletes those that wait."""
    pods = {f"{step}-{index}-of-{size}": size for index, size in enumerate(sizes)}
    for name, size in pods.items():
        scene.pod(name, template(size))
    scene.settle(*pods)
    refused = [f"{name_of(pod)} ({pod['status']['reason']})" for pod in scene.refused()]
    expect(not refused, f"the kubelet refused {', '.join(refused)}")
    running = [name for name in pods if is_running(scene.seen[name])]
    scene.end_pods(*(name for name in pods if name not in running))
    return running


def end_all(scene: Scene, exporter: Exporter) -> None:
    scene.end_pods(*map(name_of, scene.pods()))
    exporter.report()


def play(scene: Scene, policy: str, admits_wide_pods: bool) -> None:
    nodes = scene.cluster.add_nodes(*[GPUs(topology_policy=policy)] * 3)
    exporter = Exporter(scene, nodes, policy)

    # The fullest node has 1 + 1 free cards, and its object says so.
    for name in ("old-a", "old-b"):
        scene.pod(name, template(3, is_gated=False, nodeName=nodes[0]))
    scene.await_running("old", 2)
    exporter.report()
    expect(len(start(scene, "fresh", [2])) == 1, "a pod of 2 GPUs waits beside empty nodes")
    end_all(scene, exporter)

    # The same pods, while the objects show empty nodes.
    for step, size in enumerate((3, 3, 2)):
        expect(len(start(scene, f"stale{step}", [size])) == 1, f"a pod of {size} GPUs waits beside an empty node")
    end_all(scene, exporter)

    wide = start(scene, "wide", [6])
    expect(bool(wide) == admits_wide_pods, f"a pod of 6 GPUs {'runs' if wide else 'waits'} under {policy}")

    # The objects are right before each round, and stale during it.
    started_count = 0
    for turn in range(ROUND_COUNT):
        running = sorted(map(name_of, scene.running()))
        scene.end_pods(*scene.chance.sample(running, len(running) // 2))
        exporter.report()
        started_count += len(start(scene, f"round{turn}", scene.chance.choices((1, 2, 3, 3, 4), k=PODS_PER_ROUND)))
    expect(not scene.refused(), "the kubelet refused a pod that had been waiting")
    scene.figures.append(f"0 refused; {started_count} of {ROUND_COUNT * PODS_PER_ROUND} random pods started at once")


def single_numa_node(scene: Scene) -> None:
    """single-numa-node with NodeResourceTopology objects, fresh and stale: no pod is refused."""
    play(scene, "single-numa-node", admits_wide_pods=False)


def restricted(scene: Scene) -> None:
    """The same with the policy restricted."""
    play(scene, "restricted", admits_wide_pods=True)
