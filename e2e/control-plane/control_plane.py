"""Runs `berth controller` beside real control plane programs, under the account of manifests/base, and plays what breaks gangs.

usage: control_plane.py BIN KUBECTL [PLAY ...]
"""

import base64
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time

import kueue_story
from deployed_controller import NAMESPACE
from gang_story import GATE, JOBS, PODS
from real_plane import RealPlane
from sharing_plays import SharingPlays
from simulated_kubelets import MERGE, node

# A lost member is replaced by its Job after 10 seconds.
REPLACING_SECONDS = 40


class Plays(SharingPlays):
    def storm(self, name, disturb=lambda: None, gangs=10, **options):
        """Gangs for more nodes than there are, in bursts of ordinary pods."""
        jobs = []
        for index in range(gangs):
            jobs.append(self.job(f"{name}-{index}", self.chance.randint(2, 6), **options))
            for rival in range(self.chance.randint(10, 30)):
                self.rival(f"rival-{name}-{index}-{rival}", options.get("scheduler"))
            disturb()
            time.sleep(self.chance.uniform(0, 1))
        self.expect(f"{name}: all gangs have run", lambda: self.are_complete(jobs))
        self.expect(f"{name}: all ordinary pods have run", self.rivals_are_done)
        self.expect_whole(jobs)
        self.end(jobs)

    def bursts(self):
        """The gate way: kube-scheduler binds what the controller releases."""
        self.storm("bursts")
        forbidden = [line for line in self.controller.page("/metrics").splitlines()
                     if line.startswith("berth_api_requests_total") and '"403"' in line]
        if forbidden:
            self.fail(f"rights are missing: {forbidden}")

    def backlog(self):
        """kube-scheduler as shipped decides faster than it may write: nodes that look free are taken."""
        self.restart_scheduler(is_limited=True)
        for index in range(300):
            self.rival(f"rival-early-{index}", None)
        self.storm("backlog", gangs=4)
        self.restart_scheduler()

    def restart_scheduler(self, **options):
        self.plane.scheduler.kill()
        self.plane.scheduler.wait()
        self.plane.scheduler = self.plane.start_scheduler(**options)

    def kills(self):
        """A new leader waits for the lease of the one that was killed."""
        def kill():
            if self.chance.random() < 0.4:
                self.controller.kill()
                self.controller.start()
        self.storm("kills", kill)

    def pauses(self):
        """kube-scheduler stands still, or starts again and has forgotten the nominations."""
        def pause():
            if self.chance.random() < 0.5:
                self.plane.scheduler.send_signal(signal.SIGSTOP)
                time.sleep(self.chance.uniform(0, 4))
                self.plane.scheduler.send_signal(signal.SIGCONT)
            elif self.chance.random() < 0.5:
                self.restart_scheduler()
        self.storm("pauses", pause)

    def own_bindings(self):
        """The controller binds all pods itself. Two schedulers of the same nodes would overfill them now and then."""
        self.storm("own", gated=False, scheduler="berth")

    def extender(self):
        """The second kube-scheduler of manifests/kube-scheduler under its own account, with its certificates."""
        controller = self.controller
        subprocess.run(
            ["manifests/kube-scheduler/certificates.sh"], check=True, stdout=subprocess.DEVNULL,
            env=os.environ | {"KUBECONFIG": str(self.plane.kubeconfig)})
        controller.apply("manifests/kube-scheduler")
        for side in ("tls", "client"):
            (self.folder / side).mkdir()
            secret = self.plane.call("GET", f"/api/v1/namespaces/{NAMESPACE}/secrets/berth-extender-{side}")
            for name, text in secret["data"].items():
                (self.folder / side / name).write_bytes(base64.b64decode(text))
        controller.kill()
        controller.start("--extender-listen", "127.0.0.1:0", "--extender-tls", self.folder / "tls")
        text = self.plane.call("GET", f"/api/v1/namespaces/{NAMESPACE}/configmaps/berth-extended")["data"]["scheduler.yaml"]
        text = text.replace("berth.berth-system.svc:8443", f"127.0.0.1:{controller.ports['extender']}")
        text = text.replace("/etc/berth-extender", str(self.folder / "client"))
        scheduler = self.plane.start_scheduler(controller.kubeconfig("berth-extended"), text)
        self.storm("extended", gated=False, scheduler="berth-extended")
        scheduler.terminate()

    def bare_pods(self):
        """Nobody replaces a pod without a controller whose node is lost: it says so, and what helps."""
        self.plane.scheduler.send_signal(signal.SIGSTOP)
        amounts = {"cpu": "90", "nvidia.com/gpu": "8"}
        container = {"name": "main", "image": "none", "resources": {"requests": amounts, "limits": amounts}}
        bodies = [{
            "metadata": {"name": f"bare-{index}", "labels": {"berth.dev/pod-group": "bare"},
                         "annotations": {"berth.dev/min-member": "3"}},
            "spec": {"schedulingGates": [{"name": GATE}], "terminationGracePeriodSeconds": 1, "containers": [container]},
        } for index in range(3)]
        for body in bodies:
            self.plane.call("POST", PODS.format("default"), body)

        def pod(index):
            return self.plane.call("GET", f"{PODS.format('default')}/bare-{index}")

        def pin(index):
            return pod(index)["metadata"].get("annotations", {}).get("berth.dev/pinned-node")

        self.expect("the bare pods are released", lambda: all(map(pin, range(3))))
        lost = pin(1)
        self.kubelets.lose(lost)
        # The paused scheduler might still bind the pod to the lost node, and the pod would be deleted with it.
        self.restart_scheduler()
        self.expect("the pod says that its node is gone", lambda: "PinnedNodeUnavailable" in self.placed(pod(1)))
        if f"released to node {lost}, which is gone" not in self.controller.page("/explain/default/bare-1"):
            self.fail("/explain says something else")
        self.plane.call("DELETE", f"{PODS.format('default')}/bare-1")
        self.plane.call("POST", PODS.format("default"), bodies[1])
        self.expect("created again it runs", lambda: pod(1)["status"]["phase"] == "Running")
        self.kubelets.add([node(lost)])
        for index in range(3):
            self.plane.call("DELETE", f"{PODS.format('default')}/bare-{index}")

    def budget(self):
        """A gang that only a disruption budget keeps out is told its name."""
        low = self.job("guarded-by-budget", 12, seconds=None, priority="low")
        self.expect("a Job holds all nodes", lambda: self.is_running(low))
        budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets"
        self.plane.call("POST", budgets, {"metadata": {"name": "stay"}, "spec": {
            "minAvailable": 12, "selector": {"matchLabels": {"batch.kubernetes.io/job-name": low}}}})
        self.expect("the budget allows no disruption", lambda: self.plane.call(
            "GET", f"{budgets}/stay").get("status", {}).get("currentHealthy") == 12)
        high = self.job("important", 2, priority="high")
        self.expect("the gang says which budget keeps it out", lambda: any(
            "default/stay" in self.placed(pod) for pod in self.members(high)))
        self.plane.call("DELETE", f"{budgets}/stay")
        self.expect("without the budget it runs", lambda: self.are_complete([high]))
        self.end([low, high])

    def broken_kind(self):
        """Another project's conversion webhook is down, so its objects cannot be listed."""
        definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
        schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        service = {"namespace": "default", "name": "nobody", "path": "/convert"}
        self.plane.call("POST", definitions, {"metadata": {"name": "jobsets.jobset.x-k8s.io"}, "spec": {
            "group": "jobset.x-k8s.io", "scope": "Namespaced", "names": {"plural": "jobsets", "kind": "JobSet"},
            "versions": [{"name": name, "served": True, "storage": name == "v1alpha1", "schema": schema}
                         for name in ("v1alpha1", "v1alpha2")],
            "conversion": {"strategy": "Webhook", "webhook": {
                "conversionReviewVersions": ["v1"], "clientConfig": {"service": service}}}}})
        path = "/apis/jobset.x-k8s.io/{}/namespaces/default/jobsets"
        self.expect("the kind is served", lambda: self.plane.finds(path.format("v1alpha1")))
        self.plane.call("POST", path.format("v1alpha1"), {
            "apiVersion": "jobset.x-k8s.io/v1alpha1", "kind": "JobSet", "metadata": {"name": "old"}})
        self.controller.kill()
        self.controller.start()
        job = self.job("beside-a-broken-kind", 3)
        self.expect("a gang runs all the same", lambda: self.are_complete([job]))
        self.plane.call("DELETE", f"{definitions}/jobsets.jobset.x-k8s.io")
        self.end([job])

    def server(self):
        """The API server starts again, and later stands still for longer than a lease lasts."""
        def disturb():
            if self.chance.random() < 0.2:
                self.plane.restart_apiserver()
        self.storm("server", disturb)
        self.plane.apiserver.send_signal(signal.SIGSTOP)
        time.sleep(20)
        self.plane.apiserver.send_signal(signal.SIGCONT)
        job = self.job("afterwards", 3)
        self.expect("a gang runs after the silence", lambda: self.are_complete([job]))
        self.end([job])

    def quota(self):
        """A quota refuses half the members; the others wait for them."""
        self.make_namespace("limited")
        quotas = "/api/v1/namespaces/limited/resourcequotas"
        hard = {"hard": {"requests.nvidia.com/gpu": "16"}}
        self.plane.call("POST", quotas, {"metadata": {"name": "gpus"}, "spec": hard})
        job = self.job("limited", 4, namespace="limited", seconds=None)
        self.expect("half the members are refused, and the others say so", lambda: len(self.members(job)) == 2 and all(
            "TooFewMembers" in self.placed(pod) for pod in self.members(job)))
        hard["hard"]["requests.nvidia.com/gpu"] = "32"
        self.plane.call("PATCH", f"{quotas}/gpus", {"spec": hard}, MERGE)
        self.expect("with a larger quota the gang runs", lambda: self.is_running(job))
        self.expect_whole([job])
        self.end([job], "limited")

    def admission(self):
        """A policy of the cluster refuses the release of one member."""
        self.make_namespace("guarded")
        policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic"
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["pods"]}
        refused = "!object.metadata.name.startsWith('guarded-1-') || has(object.spec.schedulingGates)"
        self.plane.call("POST", f"{policies}ies", {"metadata": {"name": "guard"}, "spec": {
            "failurePolicy": "Fail", "matchConstraints": {"resourceRules": [rule]},
            "validations": [{"expression": refused, "message": "the second member stays"}]}})
        self.plane.call("POST", f"{policies}ybindings", {"metadata": {"name": "guard"}, "spec": {
            "policyName": "guard", "validationActions": ["Deny"]}})
        # Policies take a moment to hold.
        time.sleep(3)
        job = self.job("guarded", 4, namespace="guarded", seconds=None)
        self.expect("the member says what refuses its release", lambda: any(
            "the second member stays" in self.placed(pod) for pod in self.members(job)))
        if not all(pod["spec"].get("schedulingGates") for pod in self.members(job)):
            self.fail("the others were released without it")
        self.plane.call("DELETE", f"{policies}ybindings/guard")
        self.plane.call("DELETE", f"{policies}ies/guard")
        self.expect("the gang runs", lambda: self.is_running(job))
        self.expect_whole([job])
        self.end([job], "guarded")

    def preemption(self):
        """Of two Jobs that hold all nodes, the one that survives an eviction gives way, and both are completed in the end."""
        ends = self.job("low-ends", 6, seconds=30, priority="low", survives=False)
        lives = self.job("low-lives", 6, seconds=30, priority="low")
        self.expect("both Jobs of low priority run", lambda: self.is_running(ends) and self.is_running(lives))
        high = self.job("high", 4, priority="high")
        self.expect("the gang of high priority has run", lambda: self.are_complete([high]))
        self.expect("both Jobs of low priority are complete", lambda: self.are_complete([ends, lives]))
        if self.plane.call("GET", f"{JOBS.format('default')}/{ends}")["status"].get("failed"):
            self.fail("pods of the Job that does not survive it were evicted")
        self.end([ends, lives, high])

    def lost_node(self):
        """A node goes while pods are pinned to it and not yet bound."""
        self.plane.scheduler.send_signal(signal.SIGSTOP)
        job = self.job("unlucky", 4, seconds=None)
        self.expect("the gang is released", lambda: len(self.members(job)) == 4 and not any(
            pod["spec"].get("schedulingGates") for pod in self.members(job)))
        lost = self.members(job)[0]["metadata"]["annotations"]["berth.dev/pinned-node"]
        self.kubelets.lose(lost)
        self.plane.scheduler.send_signal(signal.SIGCONT)
        self.expect("the gang runs whole on other nodes", lambda: self.is_running(job))
        self.expect_whole([job], REPLACING_SECONDS)
        self.kubelets.add([node(lost)])
        self.end([job])

    def kueue(self):
        """Nodes are reserved for a provisioning request until its pods come."""
        kueue_story.play(self)


PLAYS = ["bursts", "backlog", "kills", "pauses", "own_bindings", "preemption", "budget", "lost_node",
           "bare_pods", "quota", "admission", "broken_kind", "server", "dead_kubelet", "reported_faults", "kueue",
           "health_guide", "stream", "exclusive_jobset", "ready_leader", "clique_move", "team_guide", "extender"]


def main():
    # Its processes are ended, whatever ends this one.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(prefix="berth-e2e-") as name:
        folder, plane, story = pathlib.Path(name), None, None
        try:
            plane = RealPlane(folder)
            story = Plays(plane, folder, pathlib.Path(sys.argv[1]).resolve(), sys.argv[2])
            for name in sys.argv[3:] or PLAYS:
                getattr(story, name)()
        except BaseException:
            log = folder / "controller.log"
            if log.exists():
                print(log.read_text()[-4000:], file=sys.stderr)
            raise
        finally:
            if story:
                story.kubelets.stop()
            if plane:
                plane.stop()
    print("e2e: the control plane passed")


main()
