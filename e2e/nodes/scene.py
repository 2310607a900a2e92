"""What all plays share: their workloads in the namespace `default`, and what became of the pods."""

import copy
import random
import threading
import time
from collections.abc import Callable

import images
import names
from cluster import PATIENCE_SECONDS, Cluster, Failure, until
from helm_release import Json
from real_plane import Refused

PODS = "/api/v1/namespaces/default/pods"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
JOBS = "/apis/batch/v1/namespaces/default/jobs"
# The first process of a container ignores TERM unless it has a trap.
PRINT_CARDS = 'trap "exit 0" TERM; echo $NVIDIA_VISIBLE_DEVICES; sleep inf & wait'


def expect(is_so: object, otherwise: str) -> None:
    if not is_so:
        raise Failure(otherwise)


def template(
    gpu_count: int, annotations: dict[str, str] | None = None, is_gated: bool = True, image: str = images.BUSYBOX,
    **spec: object,
) -> Json:
    """A pod that prints its cards and waits. Without the gate, kube-scheduler places it."""
    return {"metadata": {"annotations": annotations or {}}, "spec": {
        "restartPolicy": "Never", "automountServiceAccountToken": False,
        "schedulingGates": [{"name": names.GATE}] if is_gated else [],
        "tolerations": [{"key": "nvidia.com/gpu", "operator": "Exists"}],
        "containers": [{"name": "main", "image": image, "command": ["sh", "-c", PRINT_CARDS],
                        "resources": {"limits": {"nvidia.com/gpu": gpu_count}}}]} | spec}


def name_of(pod: Json) -> str:
    return pod["metadata"]["name"]


def is_running(pod: Json) -> bool:
    return pod["status"]["phase"] == "Running" and "deletionTimestamp" not in pod["metadata"]


def is_refused(pod: Json) -> bool:
    return pod["status"].get("message", "").startswith("Pod was rejected")


def objection(pod: Json, kind: str = names.PLACED) -> Json:
    """The pod's condition of this type if it is False, else an empty dictionary."""
    conditions = pod["status"].get("conditions", [])
    return next((one for one in conditions if one["type"] == kind and one["status"] == "False"), {})


def is_held_back(pod: Json) -> bool:
    """Whether Berth has reported that the pod must wait."""
    return bool(pod["spec"].get("schedulingGates") and objection(pod))


def describe(pod: Json) -> str:
    status = pod["status"]
    waits = [one["state"].get("waiting", {}).get("reason") for one in status.get("containerStatuses", [])]
    place = pod["spec"].get("nodeName") or ("gated" if pod["spec"].get("schedulingGates") else "released")
    words = [place, status["phase"], status.get("reason"), *waits, objection(pod).get("message")]
    return f"{name_of(pod)}: {', '.join(filter(None, words))}"


class Scene:
    """The cluster as one play sees it. It begins without pods and GPU nodes, and `clear` restores that."""

    def __init__(self, cluster: Cluster, seed: int) -> None:
        self.cluster, self.plane, self.chance = cluster, cluster.plane, random.Random(seed)
        # What the play measured, for its line of output.
        self.figures: list[str] = []
        self.created: list[str] = []
        # The last state of every pod, also of deleted ones. A thread fills both.
        self.seen: dict[str, Json] = {}
        self.deleted: set[str] = set()
        # When the watch first showed each pod as "created", as "bound", and in each phase.
        self.times: dict[tuple[str, str], float] = {}
        self.is_over = False
        version = self.plane.call("GET", PODS)["metadata"]["resourceVersion"]
        threading.Thread(target=self.follow, args=[version], daemon=True).start()

    def follow(self, version: str) -> None:
        for change, pod in self.plane.watch(PODS, version):
            if self.is_over:
                return
            for step in ("created", "bound" if pod["spec"].get("nodeName") else "created", pod["status"]["phase"]):
                self.times.setdefault((name_of(pod), step), time.monotonic())
            self.seen[name_of(pod)] = pod
            if change == "DELETED":
                self.deleted.add(name_of(pod))

    # MARK: Workloads

    def create(self, path: str, body: Json) -> None:
        """Creates an object that `clear` deletes."""
        self.created.append(f"{path}/{name_of(self.plane.call('POST', path, body))}")

    def pod(self, name: str, body: Json) -> None:
        """A play may use each name once."""
        self.plane.call("POST", PODS, {"metadata": body["metadata"] | {"name": name}, "spec": body["spec"]})
        until(f"the watch shows pod {name}", lambda: name in self.seen, step_seconds=0.01)

    def deployment(self, name: str, replica_count: int, body: Json) -> None:
        body = copy.deepcopy(body)
        body["metadata"]["labels"], body["spec"]["restartPolicy"] = {"app": name}, "Always"
        self.create(DEPLOYMENTS, {"metadata": {"name": name}, "spec": {
            "replicas": replica_count, "selector": {"matchLabels": {"app": name}}, "template": body}})

    def gang(self, name: str, member_count: int, body: Json) -> None:
        """A Job with the failure settings of examples/gang-job.yaml."""
        self.create(JOBS, {"metadata": {"name": name}, "spec": {
            "completionMode": "Indexed", "completions": member_count, "parallelism": member_count,
            "backoffLimitPerIndex": 10, "maxFailedIndexes": 0, "template": body}})

    def delete(self, path: str, options: str = "propagationPolicy=Background") -> None:
        try:
            self.plane.call("DELETE", f"{path}?{options}")
        except Refused as refusal:
            if refusal.code != 404:
                raise

    def end_pods(self, *pod_names: str) -> None:
        for name in pod_names:
            self.delete(f"{PODS}/{name}")
        until("the deleted pods are gone", lambda: self.deleted.issuperset(pod_names))

    def end_deployment(self, name: str) -> None:
        self.delete(f"{DEPLOYMENTS}/{name}")
        until(f"the pods of {name} are gone", lambda: not self.pods(f"{name}-"))

    def clear(self) -> None:
        self.is_over = True
        for path in reversed(self.created):
            self.delete(path)
        for name in list(self.cluster.gpu_machines):
            self.cluster.remove_node(name)
        until("all pods are gone", lambda: not self.plane.call("DELETE", f"{PODS}?gracePeriodSeconds=0")["items"])
        self.plane.call("DELETE", "/api/v1/namespaces/default/events")

    # MARK: Observations

    def pods(self, prefix: str = "") -> list[Json]:
        return [pod for name, pod in self.seen.copy().items() if name.startswith(prefix) and name not in self.deleted]

    def running(self, prefix: str = "") -> list[Json]:
        return [pod for pod in self.pods(prefix) if is_running(pod)]

    def refused(self, prefix: str = "") -> list[Json]:
        """The pods that a kubelet has refused, also if they are deleted."""
        return [pod for name, pod in self.seen.copy().items() if name.startswith(prefix) and is_refused(pod)]

    def await_running(self, prefix: str, count: int = 1, seconds: float = PATIENCE_SECONDS) -> float:
        """Returns the seconds that it took."""
        return timed(f"{count} of {prefix} running", lambda: len(self.running(prefix)) >= count, seconds)

    def settle(self, *pod_names: str) -> None:
        """Waits until each pod runs, is refused, or is held back by Berth."""
        until("each new pod runs, is refused or has a reason to wait", lambda: all(
            is_running(pod := self.seen[name]) or is_refused(pod) or is_held_back(pod) for name in pod_names))

    def log(self, name: str) -> str:
        return self.plane.text(f"{PODS}/{name}/log")

    def cards(self, name: str) -> list[int]:
        """The cards that the container of a running pod really has."""
        return [int(card) for card in until(f"{name} prints its cards", lambda: self.log(name).strip()).split(",")]

    def await_warning(self, name: str, reason: str, seconds: float = 60) -> str:
        """The messages of the Warning events with this reason on the object."""
        path = f"/api/v1/events?fieldSelector=involvedObject.name={name},reason={reason},type=Warning"
        events = until(f"event {reason} on {name}", lambda: self.plane.call("GET", path)["items"], seconds)
        return "\n".join(event["message"] for event in events)


def timed(what: str, is_so: Callable[[], object], seconds: float = PATIENCE_SECONDS) -> float:
    """The seconds until `is_so`."""
    start = time.monotonic()
    until(what, is_so, seconds)
    return time.monotonic() - start
