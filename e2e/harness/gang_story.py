"""A cluster with simulated nodes and a controller, the workloads of a story in it, and what became of them."""

import random
import sys
import time

from deployed_controller import Controller, step
from real_plane import wait_for
from simulated_kubelets import Kubelets, node

JOBS, PODS = "/apis/batch/v1/namespaces/{}/jobs", "/api/v1/namespaces/{}/pods"
GATE = "berth.dev/placement"
# Seconds until something that should happen has not.
PATIENCE = 240
# A gang is bound member by member.
BINDING_SECONDS = 10


class Story:
    """What the plays have in common: a cluster, and workloads in it."""

    def __init__(self, plane, folder, binaries, kubectl):
        self.plane, self.folder = plane, folder
        self.chance = random.Random(21)
        self.kubelets = Kubelets(plane)
        self.kubelets.add([node(f"gpu-{index}", labels={"rack": f"r{index // 4}"}) for index in range(12)])
        for name, value in (("high", 1000), ("low", -10)):
            plane.call("POST", "/apis/scheduling.k8s.io/v1/priorityclasses", {"metadata": {"name": name}, "value": value})
        self.controller = Controller(plane, folder, binaries, kubectl)
        self.controller.start()

    # MARK: Workloads

    def job(self, name, size, *, namespace="default", seconds=3, gpus=8, cpu=90, priority=None, scheduler=None,
            gated=True, survives=True, has_policy=True, tolerations=()):
        """A gang as examples/gang-job.yaml has it. A podFailurePolicy lets it survive any number of evictions."""
        amounts = {"cpu": str(cpu), "nvidia.com/gpu": str(gpus)}
        spec = {"restartPolicy": "Never", "terminationGracePeriodSeconds": 1,
                "containers": [{"name": "main", "image": "none", "resources": {"requests": amounts, "limits": amounts}}]}
        if gated:
            spec["schedulingGates"] = [{"name": GATE}]
        if tolerations:
            spec["tolerations"] = tolerations
        if priority:
            spec["priorityClassName"] = priority
        if scheduler:
            spec["schedulerName"] = scheduler
        annotations = {"e2e/seconds": str(seconds)} if seconds else {}
        job = {"completionMode": "Indexed", "completions": size, "parallelism": size,
               "template": {"metadata": {"annotations": annotations}, "spec": spec}}
        if survives:
            ignored = {"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}
            job |= {"backoffLimitPerIndex": 3, "maxFailedIndexes": 0}
            if has_policy:
                job["podFailurePolicy"] = {"rules": [ignored]}
        self.kubelets.gangs[name] = size
        self.plane.call("POST", JOBS.format(namespace), {"metadata": {"name": name}, "spec": job})
        return name

    def rival(self, name, scheduler, cpu=12, seconds=2):
        """An ordinary pod that no gate holds."""
        container = {"name": "main", "image": "none", "resources": {"requests": {"cpu": str(cpu)}}}
        self.plane.call("POST", PODS.format("default"), {
            "metadata": {"name": name, "annotations": {"e2e/seconds": str(seconds)}},
            "spec": {"schedulerName": scheduler or "default-scheduler", "containers": [container]}})

    def make_namespace(self, name):
        self.plane.call("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
        path = f"/api/v1/namespaces/{name}/serviceaccounts/default"
        wait_for("the namespace has its service account", lambda: self.plane.finds(path), PATIENCE)

    # MARK: What became of them

    @staticmethod
    def placed(pod):
        """What the controller says of it: reason and message."""
        said = [one for one in pod["status"].get("conditions", []) if one["type"] == "berth.dev/Placed"]
        return f"{said[0].get('reason')}: {said[0].get('message')}" if said else ""

    def members(self, job):
        with self.kubelets.lock:
            pods = list(self.kubelets.pods.values())
        return [pod for pod in pods
                if pod["metadata"].get("labels", {}).get("batch.kubernetes.io/job-name") == job]

    def is_running(self, job):
        running = [pod for pod in self.members(job)
                   if pod["status"].get("phase") == "Running" and "deletionTimestamp" not in pod["metadata"]]
        return len(running) == self.kubelets.gangs[job]

    def conditions(self, job, namespace="default"):
        status = self.plane.call("GET", f"{JOBS.format(namespace)}/{job}").get("status", {})
        return {one["type"] for one in status.get("conditions", []) if one["status"] == "True"}

    def are_complete(self, jobs, namespace="default"):
        failed = [job for job in jobs if "Failed" in self.conditions(job, namespace)]
        if failed:
            self.fail(f"Jobs failed: {', '.join(failed)}")
        return all("Complete" in self.conditions(job, namespace) for job in jobs)

    def rivals_are_done(self):
        pods = self.plane.call("GET", PODS.format("default"))["items"]
        return all(pod["status"].get("phase") == "Succeeded" for pod in pods if pod["metadata"]["name"].startswith("rival"))

    def expect(self, what, is_so):
        end = time.monotonic() + PATIENCE
        while not is_so():
            if time.monotonic() > end:
                self.fail(f"did not happen within {PATIENCE} s: {what}")
            time.sleep(0.2)
        step(f"{what} ({time.monotonic() - end + PATIENCE:.0f} s)")

    def fail(self, text):
        with self.kubelets.lock:
            pods = list(self.kubelets.pods.values())
        for pod in pods:
            status = pod["status"]
            why = [f"{one.get('reason')}: {one.get('message')}" for one in status.get("conditions", [])
                   if one["status"] == "False"]
            print(f"  {pod['metadata']['name']} {pod['spec'].get('nodeName')} {status.get('phase')} {why}", file=sys.stderr)
        sys.exit(f"e2e: {text}")

    def expect_whole(self, jobs, seconds=BINDING_SECONDS):
        longest = self.kubelets.seconds_in_part(jobs)
        if longest > seconds:
            self.fail(f"a gang stood in part for {longest:.0f} s")
        if self.kubelets.refused:
            self.fail(f"over-committed: {'; '.join(self.kubelets.refused)}")

    def end(self, jobs, namespace="default"):
        for job in jobs:
            self.plane.call("DELETE", f"{JOBS.format(namespace)}/{job}", {"propagationPolicy": "Background"})
        self.expect("its pods are gone", lambda: not any(map(self.members, jobs)))
