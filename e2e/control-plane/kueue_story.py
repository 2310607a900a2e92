"""Plays Kueue's part of a provisioning request on a real control plane: the request, and then the pods that use it."""

from typing import Any

from gang_story import GATE, JOBS, Story
from real_plane import define

DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
REQUESTS = "/apis/autoscaling.x-k8s.io/v1/namespaces/default/provisioningrequests"
KINDS = [
    ("autoscaling.x-k8s.io", "v1", "ProvisioningRequest", "Namespaced"),
    ("kueue.x-k8s.io", "v1beta2", "AdmissionCheck", "Cluster"),
    ("kueue.x-k8s.io", "v1beta2", "ProvisioningRequestConfig", "Cluster"),
]
AMOUNTS = {"cpu": "90", "nvidia.com/gpu": "8"}
CONTAINERS = [{"name": "main", "image": "none", "resources": {"requests": AMOUNTS, "limits": AMOUNTS}}]


def ask(story: Story, name: str, count: int) -> None:
    template = f"ppt-{name}-main"
    story.plane.call("POST", "/api/v1/namespaces/default/podtemplates", {
        "metadata": {"name": template}, "template": {"spec": {"containers": CONTAINERS}}})
    story.plane.call("POST", REQUESTS, {
        "apiVersion": "autoscaling.x-k8s.io/v1", "kind": "ProvisioningRequest", "metadata": {"name": name},
        "spec": {"provisioningClassName": "berth.dev",
                 "podSets": [{"count": count, "podTemplateRef": {"name": template}}]}})


def reason(story: Story, request: str, condition: str) -> str | None:
    """The reason of a condition that is true."""
    conditions = story.plane.call("GET", f"{REQUESTS}/{request}").get("status", {}).get("conditions", [])
    return next((str(one["reason"]) for one in conditions if (one["type"], one["status"]) == (condition, "True")), None)


def admit(story: Story, name: str, count: int) -> None:
    annotations = {"autoscaling.x-k8s.io/consume-provisioning-request": name,
                   "autoscaling.x-k8s.io/provisioning-class-name": "berth.dev"}
    template: dict[str, Any] = {"metadata": {"annotations": annotations}, "spec": {
        "restartPolicy": "Never", "terminationGracePeriodSeconds": 1, "schedulingGates": [{"name": GATE}],
        "containers": CONTAINERS}}
    story.kubelets.gangs[name] = count
    story.plane.call("POST", JOBS.format("default"), {"metadata": {"name": name}, "spec": {
        "completionMode": "Indexed", "completions": count, "parallelism": count, "template": template}})


def play(story: Story) -> None:
    for kind in KINDS:
        define(story.plane, *kind)
    story.controller.apply("manifests/components/kueue")
    # The controller would look for new kinds only after a minute.
    story.controller.kill()
    story.controller.start()
    ask(story, "queued", 8)
    story.expect("a request that fits is provisioned", lambda: reason(story, "queued", "Provisioned"))
    ask(story, "too-large", 8)
    story.expect("a request for the same nodes fails", lambda: reason(story, "too-large", "Failed"))
    rival = story.job("unqueued", 8, seconds=None)
    story.controller.kill()
    story.controller.start()
    story.expect("after a restart another gang waits", lambda: any(
        "InsufficientGPUs" in story.placed(pod) for pod in story.members(rival)))
    admit(story, "queued", 8)
    story.expect("the admitted gang gets the reserved nodes", lambda: story.is_running("queued"))
    story.expect("the request says so", lambda: reason(story, "queued", "Provisioned") == "PodsPlaced")
    story.expect_whole(["queued"])
    story.end([rival, "queued"])
    for group, _, name, _ in KINDS:
        story.plane.call("DELETE", f"{DEFINITIONS}/{name.lower()}s.{group}")
