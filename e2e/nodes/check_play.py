"""`berth check` and `helm test`, on an installation that is broken in one way after the other."""

import contextlib
import json
from collections.abc import Iterator

import names
from cluster import NODES, Cluster, until
from helm_release import NAMESPACE, Json
from machine import GPUs
from scene import Scene, expect

RBAC = "/apis/rbac.authorization.k8s.io/v1"
# `helm test` gets its rights from these.
TEST_BINDINGS = [f"{RBAC}/clusterrolebindings/berth-test", f"{RBAC}/namespaces/default/rolebindings/berth-test"]


def breakages(cluster: Cluster, node: str) -> list[tuple[str, str, Json]]:
    """The code of each problem, with the object and the merge patch that cause it."""
    def configured(text: str) -> tuple[str, Json]:
        return f"/api/v1/namespaces/{NAMESPACE}/configmaps/berth", {"data": {"berth.yaml": text}}

    role = f"{RBAC}/clusterroles/berth"
    rules = [rule for rule in cluster.plane.call("GET", role)["rules"] if "pods/eviction" not in rule["resources"]]
    return [
        ("MissingRights", role, {"rules": rules}),
        ("GateNotAdded", f"/api/v1/namespaces/{NAMESPACE}/services/berth", {"spec": {"selector": {"wrong": "label"}}}),
        ("DevicesNotOffered", f"{NODES}/system",
         {"metadata": {"labels": {"nvidia.com/gpu.present": "true", names.RACK: "a"}}}),
        ("MissingTopologyLabel", f"{NODES}/{node}", {"metadata": {"labels": {names.RACK: None}}}),
        ("UnusablePool", *configured("pools: [{name: p, instanceTypes: [p9.huge], zones: [a]}]")),
        # Nothing listens on this port in the cluster's own network.
        ("PrometheusUnavailable", *configured("prometheus: {url: 'http://127.0.0.1:9090'}")),
        ("InvalidConfiguration", *configured("queue: {ordr: fair}")),
        ("NoLeader", f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/berth", {"spec": {"replicas": 0}})]


def undoing(patch: Json, before: Json) -> Json:
    return {key: undoing(value, before[key]) if isinstance(value, dict) else before.get(key)
            for key, value in patch.items()}


@contextlib.contextmanager
def patched(cluster: Cluster, path: str, patch: Json) -> Iterator[None]:
    before = cluster.plane.call("GET", path)
    cluster.patch(path, patch)
    try:
        yield
    finally:
        cluster.patch(path, undoing(patch, before))


def problems(cluster: Cluster) -> set[str]:
    report = json.loads(cluster.run(cluster.folder / "berth", "check", "-o", "json", codes=(0, 1)))
    return {problem["code"] for check in report["checks"] for problem in check["problems"]}


def helm_test(cluster: Cluster, exit_code: int, text: str) -> None:
    output = cluster.run("helm", "test", "berth", "--namespace", NAMESPACE, "--logs", codes=(exit_code,))
    expect(text in output, f"helm test does not say {text!r}: {output}")
    expect(not any(map(cluster.plane.finds, TEST_BINDINGS)), "helm test has left its rights behind")


def broken_set_ups(scene: Scene) -> None:
    """berth check finds each of eight broken set-ups, and helm test runs it."""
    cluster = scene.cluster
    nodes = cluster.add_nodes(GPUs(), GPUs())
    for node in nodes:
        cluster.patch(f"{NODES}/{node}", {"metadata": {"labels": {names.RACK: "a"}}})
    cluster.install_berth("dryRun=true")
    helm_test(cluster, 0, "a dry run needs none")
    cluster.install_berth("packGPUs=true")
    helm_test(cluster, 0, f"gets {names.GATE}")
    for code, path, patch in breakages(cluster, nodes[0]):
        with patched(cluster, path, patch):
            if code == "GateNotAdded":
                # The API server keeps its connection to the webhook's pod.
                cluster.restart_berth()
            if code == "NoLeader":
                until("the controller has stopped", lambda: not cluster.controller_pods())
            found = problems(cluster)
            consequences = {"NotReady", "GateNotAdded"} if code == "NoLeader" else set()
            expect(found == {code} | consequences, f"expected {code}, found {sorted(found)}")
            if code == "MissingRights":
                helm_test(cluster, 1, "lacks the right to create pods/eviction")
        until(f"no problem is left after {code}", lambda: not problems(cluster))
        scene.figures.append(code)
