"""Plays the kubelets of Karpenter's nodes, and records their pods in the ledger.

Unlike in simulated_kubelets.py, GPUs appear after the node is ready, and replicas need time to load their model.
"""
import time

from harness.objects import GPU, Object
from head_to_head import NAMESPACE
from head_to_head.event_loop import EventLoop
from head_to_head.karpenter import has_condition, instance_types
from head_to_head.ledger import Ledger, Pod
from head_to_head.workloads import Service
from karpenter_plays import TYPE
from simulated_kubelets import MERGE, NODES

PODS = f"/api/v1/namespaces/{NAMESPACE}/pods"
DEVICE_PLUGIN_SECONDS, START_SECONDS, LOAD_SECONDS, STOP_SECONDS = 2, 0.5, 12, 0.5
# The answers to a write for an object that has meanwhile ended or gone.
TOO_LATE = (404, 409, 422)


def timestamp(seconds: float | None = None) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def status_request(pod: Pod, phase: str, is_ready: bool, state: Object) -> tuple[object, ...]:
    container = {"name": "main", "ready": is_ready, "restartCount": 0, "image": "x", "imageID": "x", "state": state}
    status = {"phase": phase, "startTime": timestamp(pod.bound_at), "containerStatuses": [container],
              "conditions": [{"type": "Ready", "status": str(is_ready), "lastTransitionTime": timestamp()}]}
    return "PATCH", f"{PODS}/{pod.name}/status", {"metadata": {"uid": pod.uid}, "status": status}, MERGE


def exit_request(pod: Pod, code: int) -> tuple[object, ...]:
    state = {"terminated": {"exitCode": code, "startedAt": timestamp(pod.bound_at), "finishedAt": timestamp()}}
    return status_request(pod, "Failed" if code else "Succeeded", False, state)


class Kubelets:
    def __init__(self, loop: EventLoop, ledger: Ledger) -> None:
        self.loop, self.ledger, self.types = loop, ledger, instance_types()
        self.nodes: set[str] = set()
        loop.watch(NODES, self.see_node)
        loop.watch(PODS, self.see_pod)

    def send(self, *requests: tuple[object, ...]) -> None:
        self.loop.send(*requests, ignoring=TOO_LATE)

    def see_node(self, node: Object, is_gone: bool) -> None:
        name = node["metadata"]["name"]
        if is_gone:
            self.nodes.discard(name)
        elif name != "system" and name not in self.nodes:
            self.nodes.add(name)
            self.boot(name, self.types[node["metadata"]["labels"][TYPE]].gpus)

    def boot(self, name: str, gpus: int) -> None:
        # The kwok provider also registers the node of a claim that was deleted while it booted.
        if name in self.ledger.machines and self.ledger.machines[name].deleted_at:
            self.send(("DELETE", f"{NODES}/{name}"))
            return
        ready = {"type": "Ready", "status": "True", "reason": "KubeletReady", "lastTransitionTime": timestamp()}
        devices = {"capacity": {GPU: str(gpus)}, "allocatable": {GPU: str(gpus)}}
        for seconds, status in ((0, {"conditions": [ready]}), (DEVICE_PLUGIN_SECONDS, devices)):
            self.loop.later(seconds, self.send, ("PATCH", f"{NODES}/{name}/status", {"status": status}, MERGE))

    def see_pod(self, seen: Object, is_gone: bool) -> None:
        metadata = seen["metadata"]
        owner = self.ledger.workloads[metadata["labels"]["app"]]
        pod = self.ledger.pods.setdefault(metadata["uid"], Pod(metadata["name"], metadata["uid"]))
        if pod not in owner.pods:
            owner.pods.append(pod)
        pod.is_ready = has_condition(seen, "Ready")
        pod.is_evicted |= has_condition(seen, "DisruptionTarget")
        if is_gone or seen["status"].get("phase") in ("Succeeded", "Failed"):
            pod.ended_at = pod.ended_at or time.time()
        if not pod.node and "nodeName" in seen["spec"]:
            pod.node, pod.bound_at = seen["spec"]["nodeName"], time.time()
            must_load = isinstance(owner.workload, Service)
            self.loop.later(START_SECONDS, self.run, pod, not must_load)
            if must_load:
                self.loop.later(LOAD_SECONDS, self.run, pod, True)
        if pod.node and not pod.is_terminating and "deletionTimestamp" in metadata:
            pod.is_terminating = True
            self.loop.later(STOP_SECONDS, self.remove, pod)

    def run(self, pod: Pod, is_ready: bool) -> None:
        if pod.is_active:
            self.send(status_request(pod, "Running", is_ready, {"running": {"startedAt": timestamp(pod.bound_at)}}))

    def complete(self, pod: Pod) -> None:
        self.send(exit_request(pod, 0))

    def remove(self, pod: Pod) -> None:
        reports = [] if pod.ended_at else [exit_request(pod, 143)]
        options = {"gracePeriodSeconds": 0, "preconditions": {"uid": pod.uid}}
        self.send(*reports, ("DELETE", f"{PODS}/{pod.name}", options))

    def shut_down(self, node: str) -> None:
        for pod in self.ledger.pods_on(node):
            if not pod.ended_at:
                self.remove(pod)
