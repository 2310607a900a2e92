"""Rollouts of the controller while the API server calls its webhook."""

import concurrent.futures
import threading
import time

import names
from cluster import NAMESPACE, Cluster
from scene import PODS, Scene, expect, template

ROLLOUT_COUNT = 4
CALLER_COUNT = 2


def try_pods(cluster: Cluster, is_over: threading.Event) -> list[bool]:
    """Whether each trial pod got the gate. The API server stores none of them."""
    pod, results = template(1, is_gated=False) | {"metadata": {"name": "trial"}}, []
    while not is_over.wait(0.02):
        admitted = cluster.plane.call("POST", f"{PODS}?dryRun=All", pod)
        results.append({"name": names.GATE} in admitted["spec"].get("schedulingGates", []))
    return results


def wait_for_deployments(cluster: Cluster) -> None:
    cluster.run("kubectl", "rollout", "status", "deployments", "--namespace", NAMESPACE, "--timeout=120s")


def no_pod_passes(scene: Scene) -> None:
    """Every new GPU pod gets the gate during helm upgrade and rollout restart."""
    cluster, ungated_count = scene.cluster, 0
    for setting in ("replicas=2", "replicas=1"):
        values, is_over = ("packGPUs=true", setting), threading.Event()
        cluster.install_berth(*values)
        wait_for_deployments(cluster)
        # The API server learns of a new webhook a little later.
        time.sleep(3)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            callers = [pool.submit(try_pods, cluster, is_over) for _ in range(CALLER_COUNT)]
            try:
                for number in range(ROLLOUT_COUNT // 2):
                    cluster.install_berth(*values, f"podAnnotations.rollout=r{number}")
                    wait_for_deployments(cluster)
                    cluster.restart_berth()
                    wait_for_deployments(cluster)
            finally:
                is_over.set()
        results = [is_gated for caller in callers for is_gated in caller.result()]
        ungated_count += results.count(False)
        scene.figures.append(
            f"{setting}: {results.count(False)} of {len(results)} ungated in {ROLLOUT_COUNT} rollouts")
    expect(not ungated_count, f"{ungated_count} pods got no gate")
