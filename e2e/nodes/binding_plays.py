"""A released pod cannot be bound to the only node. The next pod needs all GPUs of that node."""

import copy

import names
from cluster import until
from machine import GPUs
from real_plane import Refused
from scene import PODS, Scene, expect, template

ADMISSION = "/apis/admissionregistration.k8s.io/v1"
POLICY_MESSAGE = "this pod may not be bound"
# A minute for Berth, and the time in which a busy kubelet starts a container.
START_SECONDS = 60 + 10


def expect_next_pod_starts(scene: Scene, blocked: str) -> None:
    until(f"kube-scheduler fails to bind {blocked}", lambda: any(
        one["type"] == "PodScheduled" and one.get("reason") in ("Unschedulable", "SchedulerError")
        for one in scene.seen[blocked]["status"].get("conditions", [])))
    scene.pod("next", template(8))
    scene.figures.append(f"the next pod ran after {scene.await_running('next', seconds=START_SECONDS):.0f} s")
    scene.await_warning(blocked, names.PLACEMENT_REFUSED)


def is_binding_refused(scene: Scene, pod: str, node: str) -> bool:
    try:
        scene.plane.call("POST", f"{PODS}/{pod}/binding?dryRun=All", {
            "metadata": {"name": pod}, "target": {"kind": "Node", "name": node}})
    except Refused as refusal:
        return POLICY_MESSAGE in str(refusal)
    return False


def policy(scene: Scene) -> None:
    """An admission policy refuses a pod's binding: the next pod starts within a minute."""
    (node,) = scene.cluster.add_nodes(GPUs())
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods/binding"]}
    scene.create(f"{ADMISSION}/validatingadmissionpolicies", {"metadata": {"name": "no-binding"}, "spec": {
        "matchConstraints": {"resourceRules": [rule]},
        "validations": [{"expression": "object.metadata.name != 'doomed'", "message": POLICY_MESSAGE}]}})
    scene.create(f"{ADMISSION}/validatingadmissionpolicybindings", {"metadata": {"name": "no-binding"}, "spec": {
        "policyName": "no-binding", "validationActions": ["Deny"]}})
    until("the policy is in force", lambda: is_binding_refused(scene, "doomed", node))
    scene.pod("doomed", template(8))
    expect_next_pod_starts(scene, "doomed")


def copied_pin(scene: Scene) -> None:
    """A pod is copied with its pin, and changed so that it fits nowhere: the next pod starts within a minute."""
    scene.cluster.add_nodes(GPUs())
    scene.pod("original", template(8))
    scene.await_running("original")
    original = copy.deepcopy(scene.seen["original"])
    scene.end_pods("original")
    del original["spec"]["nodeName"]
    # Without its toleration, the copy fits on no GPU node.
    del original["spec"]["tolerations"]
    annotations = original["metadata"]["annotations"]
    expect(names.PINNED_NODE in annotations, "the play tests nothing: the original has no pin")
    scene.pod("copy", {"metadata": {"annotations": annotations}, "spec": original["spec"]})
    expect_next_pod_starts(scene, "copy")
