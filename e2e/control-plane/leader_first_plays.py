"""The plays of `control_plane.py` in which a gang's other pods are created only after its leader has a node.

They stand in for the controllers and webhooks of JobSet and LeaderWorkerSet, as these are written in their sources.
"""

import time
from collections.abc import Callable
from typing import Any

from gang_story import GATE, JOBS, PODS
from queue_plays import QueuePlays
from real_plane import define

Object = dict[str, Any]

DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
POLICIES = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic"
JOBSET, LWS = "jobset.sigs.k8s.io", "leaderworkerset.sigs.k8s.io"
JOB_NAME = "batch.kubernetes.io/job-name"
# The nodes of one rack.
SIZE = 4


def gated_spec(**more: Any) -> Object:
    amounts = {"nvidia.com/gpu": "8"}
    return {"schedulingGates": [{"name": GATE}], "terminationGracePeriodSeconds": 1,
            "containers": [{"name": "main", "image": "none", "resources": {"limits": amounts}}], **more}


def exclusive_rack(label: str, key: str) -> Object:
    """The affinity that both webhooks give to a leader."""
    def required(*expressions: Object) -> Object:
        term = {"labelSelector": {"matchExpressions": list(expressions)}, "topologyKey": "rack"}
        return {"requiredDuringSchedulingIgnoredDuringExecution": [term]}
    return {
        "podAffinity": required({"key": label, "operator": "In", "values": [key]}),
        "podAntiAffinity": required(
            {"key": label, "operator": "Exists"}, {"key": label, "operator": "NotIn", "values": [key]})}


def owned_by(owner: Object) -> list[Object]:
    metadata = owner["metadata"]
    return [{"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": metadata["name"], "uid": metadata["uid"],
             "controller": True}]


class LeaderFirstPlays(QueuePlays):
    def serve(self, group: str, version: str, kind: str) -> None:
        define(self.plane, group, version, kind, "Namespaced")
        self.controller.kill()
        self.controller.start()

    def rack(self, pod: Object) -> str:
        return str(self.kubelets.nodes[pod["spec"]["nodeName"]]["metadata"]["labels"]["rack"])

    def follow_leader(self, name: str, create_followers: Callable[[str], None]) -> None:
        """Other work and a restart come before the followers."""
        self.expect("the leader runs", lambda: any(pod["status"]["phase"] == "Running" for pod in self.members(name)))
        rack = self.rack(self.members(name)[0])
        others = [self.job(f"other-{index}", 1, seconds=None) for index in range(2 * SIZE + 1)]
        self.expect("other work fills the other racks", lambda: sum(map(self.is_running, others)) >= 2 * SIZE)
        self.controller.kill()
        self.controller.start()
        self.expect("a new process leads", lambda: "berth_leader 1" in self.controller.page("/metrics"))
        time.sleep(5)
        if all(map(self.is_running, others)):
            self.fail("other work has taken a node of the followers")
        create_followers(rack)
        self.expect("the whole gang runs", lambda: self.is_running(name))
        racks = set(map(self.rack, self.members(name)))
        if racks != {rack}:
            self.fail(f"the gang runs in the racks {racks}")
        self.end(others)

    def exclusive_jobset(self) -> None:
        """The real Job controller creates the pods, and a policy refuses the followers as JobSet's webhook does."""
        self.serve("jobset.x-k8s.io", "v1alpha2", "JobSet")
        name = "slices-workers-0"
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}
        admitted = f"!object.metadata.name.startsWith('{name}-') || object.metadata.name.startsWith('{name}-0-')"
        self.plane.call("POST", f"{POLICIES}ies", {"metadata": {"name": "leader"}, "spec": {
            "matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": admitted}]}})
        self.plane.call("POST", f"{POLICIES}ybindings", {"metadata": {"name": "leader"}, "spec": {
            "policyName": "leader", "validationActions": ["Deny"]}})
        # Policies take a moment to hold.
        time.sleep(3)
        exclusive = {f"alpha.{JOBSET}/exclusive-topology": "rack"}
        job = {"completionMode": "Indexed", "completions": SIZE, "parallelism": SIZE,
               "template": {"spec": gated_spec(restartPolicy="Never")}}
        jobset = self.plane.call("POST", "/apis/jobset.x-k8s.io/v1alpha2/namespaces/default/jobsets", {
            "apiVersion": "jobset.x-k8s.io/v1alpha2", "kind": "JobSet",
            "metadata": {"name": "slices", "annotations": exclusive},
            "spec": {"replicatedJobs": [{"name": "workers", "replicas": 1, "template": {"spec": job}}]}})
        labels = {f"{JOBSET}/jobset-name": "slices", f"{JOBSET}/replicatedjob-name": "workers",
                  f"{JOBSET}/job-index": "0", f"{JOBSET}/replicatedjob-replicas": "1", f"{JOBSET}/job-key": "5f1c"}
        metadata = {"labels": labels, "annotations": labels | exclusive}
        job["template"] = {
            "metadata": metadata,
            "spec": gated_spec(restartPolicy="Never", affinity=exclusive_rack(f"{JOBSET}/job-key", "5f1c"))}
        self.kubelets.gangs[name] = SIZE
        self.plane.call("POST", JOBS.format("default"), {
            "metadata": {"name": name, "ownerReferences": owned_by(jobset), **metadata}, "spec": job})
        self.follow_leader(name, lambda _: self.plane.call("DELETE", f"{POLICIES}ybindings/leader"))
        self.plane.call("DELETE", f"{POLICIES}ies/leader")
        self.end([name])
        self.plane.call("DELETE", f"{DEFINITIONS}/jobsets.jobset.x-k8s.io")

    def ready_leader(self) -> None:
        """A LeaderWorkerSet with an exclusive rack, whose workers wait until their leader is ready."""
        self.serve("leaderworkerset.x-k8s.io", "v1", "LeaderWorkerSet")
        exclusive = {f"{LWS}/exclusive-topology": "rack"}
        sets = "/apis/leaderworkerset.x-k8s.io/v1/namespaces/default/leaderworkersets"
        owner = self.plane.call("POST", sets, {
            "apiVersion": "leaderworkerset.x-k8s.io/v1", "kind": "LeaderWorkerSet",
            "metadata": {"name": "serve", "annotations": exclusive},
            "spec": {"replicas": 1, "startupPolicy": "LeaderReady",
                     "leaderWorkerTemplate": {"size": SIZE, "workerTemplate": {"spec": gated_spec()}}}})

        def create(name: str, index: int, spec: Object) -> None:
            # The story finds a gang's pods by the label of a Job.
            labels = {f"{LWS}/name": "serve", f"{LWS}/group-index": "0", f"{LWS}/worker-index": str(index),
                      f"{LWS}/group-key": "9e2a", JOB_NAME: "serve"}
            self.plane.call("POST", PODS.format("default"), {"spec": spec, "metadata": {
                "name": name, "labels": labels, "annotations": {f"{LWS}/size": str(SIZE)} | exclusive,
                "ownerReferences": owned_by(owner)}})

        def create_workers(rack: str) -> None:
            for index in range(1, SIZE):
                create(f"serve-0-{index}", index, gated_spec(nodeSelector={"rack": rack}))

        self.kubelets.gangs["serve"] = SIZE
        create("serve-0", 0, gated_spec(affinity=exclusive_rack(f"{LWS}/group-key", "9e2a")))
        self.follow_leader("serve", create_workers)
        for pod in self.members("serve"):
            self.plane.call("DELETE", f"{PODS.format('default')}/{pod['metadata']['name']}")
        self.plane.call("DELETE", f"{DEFINITIONS}/leaderworkersets.leaderworkerset.x-k8s.io")
        self.expect("its pods are gone", lambda: not self.members("serve"))
