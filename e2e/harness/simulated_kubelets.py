"""Plays the kubelets of a real control plane's nodes, and checks what the schedulers decide for them.

A pod runs half a second after its binding if its node still has room for it, and otherwise fails as a kubelet would let it fail. It succeeds after
the seconds in its annotation `e2e/seconds`, and runs on without one.
"""

import collections
import concurrent.futures
import datetime
import http.client
import threading
import time

from real_plane import Refused

PODS, NODES, LEASES = "/api/v1/pods", "/api/v1/nodes", "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
MERGE = "application/strategic-merge-patch+json"
START_SECONDS, STOP_SECONDS, REPEAT_SECONDS, LEASE_SECONDS = 0.5, 0.3, 2, 10
RUNNING = {"phase": "Running",
           "conditions": [{"type": kind, "status": "True"} for kind in ("Initialized", "ContainersReady", "Ready")]}
UNITS = {"m": 0.001, "k": 1000, "Ki": 2**10, "Mi": 2**20, "Gi": 2**30}


def node(name, gpus=8, cpu=96, labels=None):
    amounts = {"cpu": str(cpu), "memory": "1000Gi", "pods": "110", "nvidia.com/gpu": str(gpus)}
    return {"metadata": {"name": name, "labels": {"kubernetes.io/hostname": name} | (labels or {})},
            "status": {"allocatable": amounts, "capacity": amounts, "conditions": [{"type": "Ready", "status": "True"}]}}


def amount(text):
    unit = next((unit for unit in UNITS if text.endswith(unit)), "")
    return float(text.removesuffix(unit)) * UNITS.get(unit, 1)


def requests(pod):
    total = collections.Counter({"pods": 1})
    for container in pod["spec"]["containers"]:
        for name, value in container.get("resources", {}).get("requests", {}).items():
            total[name] += amount(value)
    return total


def is_standing(pod):
    """Bound, and neither done nor on its way out."""
    return (pod["spec"].get("nodeName") and pod["status"].get("phase") in ("Pending", "Running")
            and "deletionTimestamp" not in pod["metadata"])


class Kubelets:
    # Extended resources that only a scheduler counts. A kubelet ignores those that its node does not advertise.
    IGNORED = ()

    def __init__(self, plane):
        self.plane, self.lock = plane, threading.Lock()
        self.nodes, self.pods, self.since, self.asked, self.admitted = {}, {}, {}, {}, set()
        # What went wrong, in words.
        self.refused = []
        # The members of each gang that is watched, and for how long it has stood in part.
        self.gangs, self.parts, self.longest_parts = {}, {}, collections.Counter()
        self.workers = concurrent.futures.ThreadPoolExecutor(4)
        self.is_stopping = False
        self.threads = [threading.Thread(target=self.repeat, args=(work,)) for work in (self.follow, self.run, self.renew)]
        for thread in self.threads:
            thread.start()

    def repeat(self, work):
        """Until `stop`, when the control plane may be gone before us."""
        while not self.is_stopping:
            try:
                work()
            except (OSError, http.client.HTTPException, Refused):
                # A server that starts, or has forgotten where a watch was.
                time.sleep(0.5)

    def stop(self):
        self.is_stopping = True

    # MARK: Nodes

    def add(self, objects):
        for one in objects:
            self.nodes[one["metadata"]["name"]] = one
        list(self.workers.map(lambda one: self.plane.call("POST", NODES, one), objects))

    def lose(self, name):
        """The machine is gone, and its cloud says so: the node object goes."""
        with self.lock:
            self.nodes.pop(name)
        self.plane.call("DELETE", f"{NODES}/{name}")

    def renew(self):
        """Heartbeats, without which the node controller calls a node unreachable."""
        known = set()
        while not self.is_stopping:
            now = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
            for name in list(self.nodes):
                spec = {"holderIdentity": name, "leaseDurationSeconds": 40, "renewTime": now}
                ready = {"type": "Ready", "status": "True", "reason": "KubeletReady", "lastHeartbeatTime": now[:19] + "Z"}
                try:
                    self.plane.call("PATCH", f"{NODES}/{name}/status", {"status": {"conditions": [ready]}}, MERGE)
                    if name in known:
                        self.plane.call("PATCH", f"{LEASES}/{name}", {"spec": spec}, MERGE)
                    else:
                        self.plane.call("POST", LEASES, {"metadata": {"name": name}, "spec": spec})
                        known.add(name)
                except Refused:
                    # Its namespace is made a moment after the server's start.
                    known.discard(name)
            for _ in range(LEASE_SECONDS if known >= set(self.nodes) else 1):
                if not self.is_stopping:
                    time.sleep(1)

    # MARK: Pods

    def follow(self):
        pods = self.plane.call("GET", PODS)
        with self.lock:
            self.pods = {pod["metadata"]["uid"]: pod for pod in pods["items"]}
        for kind, pod in self.plane.watch(PODS, pods["metadata"]["resourceVersion"]):
            if kind == "ERROR":
                return
            with self.lock:
                uid = pod["metadata"]["uid"]
                if kind == "DELETED":
                    self.pods.pop(uid, None)
                    self.admitted.discard(uid)
                else:
                    self.pods[uid] = pod
                self.look_at_gang(pod["metadata"].get("labels", {}).get("batch.kubernetes.io/job-name"))

    def look_at_gang(self, name):
        size = self.gangs.get(name)
        if not size:
            return
        members = [one for one in self.pods.values()
                   if one["metadata"].get("labels", {}).get("batch.kubernetes.io/job-name") == name]
        standing = sum(1 for one in members if is_standing(one))
        done = sum(1 for one in members if one["status"].get("phase") == "Succeeded")
        if standing and standing + done < size:
            self.parts.setdefault(name, time.monotonic())
        elif name in self.parts:
            self.longest_parts[name] = max(self.longest_parts[name], time.monotonic() - self.parts.pop(name))

    def seconds_in_part(self, names):
        with self.lock:
            now = time.monotonic()
            return max([0, *(self.longest_parts[name] for name in names),
                        *(now - self.parts[name] for name in names if name in self.parts)])

    def run(self):
        with self.lock:
            bound = [pod for pod in self.pods.values() if pod["spec"].get("nodeName")]
            steps = [step for step in map(self.next_step, bound) if step and self.is_due(*step)]
        list(self.workers.map(lambda step: self.perform(*step), steps))
        time.sleep(0.05)

    def is_due(self, pod, status):
        """Not again while the watch may still have to show the first time."""
        key, now = (pod["metadata"]["uid"], status and status["phase"]), time.monotonic()
        if now - self.asked.get(key, -REPEAT_SECONDS) < REPEAT_SECONDS:
            return False
        self.asked[key] = now
        return True

    def waited(self, pod, state, seconds):
        key = (pod["metadata"]["uid"], state)
        return time.monotonic() - self.since.setdefault(key, time.monotonic()) >= seconds

    def next_step(self, pod):
        """(pod, new status or None for its removal)"""
        uid, phase = pod["metadata"]["uid"], pod["status"].get("phase")
        if "deletionTimestamp" in pod["metadata"]:
            if not self.waited(pod, "stop", STOP_SECONDS):
                return None
            return (pod, None) if phase in ("Succeeded", "Failed") else (pod, {"phase": "Failed"})
        if phase == "Pending" and self.waited(pod, "start", START_SECONDS):
            # The report of an admitted pod is repeated: a server that restarts loses it.
            return pod, RUNNING if uid in self.admitted else self.admit(pod)
        seconds = pod["metadata"].get("annotations", {}).get("e2e/seconds")
        if phase == "Running" and seconds and self.waited(pod, "run", float(seconds)):
            return pod, {"phase": "Succeeded"}
        return None

    def admit(self, pod):
        name = pod["spec"]["nodeName"]
        used = requests(pod)
        for other in self.pods.values():
            if (other["metadata"]["uid"] in self.admitted and other["spec"]["nodeName"] == name
                    and other["status"].get("phase") in ("Pending", "Running")):
                used += requests(other)
        there = self.nodes.get(name, {}).get("status", {}).get("allocatable", {})
        short = next((key for key, value in used.items()
                      if key not in self.IGNORED and value > amount(there.get(key, "0"))), None)
        if short:
            if name in self.nodes:
                self.refused.append(f"{pod['metadata']['name']} on {name}: OutOf{short}")
            return {"phase": "Failed", "reason": f"OutOf{short}"}
        self.admitted.add(pod["metadata"]["uid"])
        return RUNNING

    def perform(self, pod, status):
        metadata = pod["metadata"]
        path = f"/api/v1/namespaces/{metadata['namespace']}/pods/{metadata['name']}"
        # A node that is gone has no kubelet; Kubernetes' garbage collector removes its pods.
        if pod["spec"]["nodeName"] not in self.nodes:
            return
        try:
            if status:
                self.plane.call(
                    "PATCH", path + "/status", {"metadata": {"uid": metadata["uid"]}, "status": status}, MERGE)
            else:
                options = {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}}
                self.plane.call("DELETE", path, options)
        except Refused as refusal:
            if refusal.code not in (404, 409, 422):
                raise
