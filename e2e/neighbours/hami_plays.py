"""The plays of hami.py."""

import base64
import json
import pathlib
import random
import signal
import subprocess

from deployed_controller import Controller, step
from gang_story import GATE, JOBS, PATIENCE, PODS
from hami_nodes import CORES, MEMORY, HAMiKubelets, annotations, card, registered_node
from neighbour_story import GPU, NeighbourStory, Object
from real_plane import SCHEDULER, RealPlane, free_ports, wait_for
from simulated_kubelets import MERGE, NODES

HAMI, USE, CORDON = "hami-scheduler", "nvidia.com/use-gpuuuid", "hami.io/device-cordon"
OWN_PODS = PODS.format("default")
HOSTS = [f"gpu-{index}" for index in range(4)]
SIZES_MIB = (2000, 3000, 5000, 7000, 12000)
# Together these request more memory than the cards have, so some wait behind the gate.
CONCURRENT_PODS = 40
# HAMi binds one pod at a time on a node. kube-scheduler retries the others with a backoff of up to 10 s.
GANG_SECONDS = 60


def share(mib: int, cards: int = 1) -> Object:
    return {GPU: cards, MEMORY: mib}


def template(limits: Object, notes: Object | None = None, **spec: object) -> Object:
    return {"metadata": {"annotations": notes or {}}, "spec": {
        "restartPolicy": "Never", "terminationGracePeriodSeconds": 1, "automountServiceAccountToken": False,
        "containers": [{"name": "main", "image": "none", "resources": {"limits": limits}}],
        "schedulingGates": [{"name": GATE}], **spec}}


def chosen(pod: Object) -> set[str]:
    indices = annotations(pod).get("berth.dev/devices", "").removeprefix(f"{GPU}=")
    return {card(annotations(pod).get("berth.dev/pinned-node", ""), index) for index in indices.split(",") if index}


def allocated(pod: Object) -> set[str]:
    entries = annotations(pod)["hami.io/vgpu-devices-allocated"].replace(";", ":").split(":")
    return {entry.split(",")[0] for entry in entries if entry}


def is_unschedulable(pod: Object) -> bool:
    return any(one["type"] == "PodScheduled" and one.get("reason") == "Unschedulable"
               for one in pod["status"].get("conditions", []))


class HAMiPlays(NeighbourStory):
    PLAYS = ("kinds", "churn", "shared_gang", "own_scheduler", "cordoned_card", "ignored_node")

    def __init__(
        self, plane: RealPlane, binaries: pathlib.Path, kubectl: str, count: int, recording: pathlib.Path | None
    ) -> None:
        self.plane, self.folder, self.kubectl = plane, plane.folder, kubectl
        self.count, self.recording = count, recording
        self.controller = Controller(plane, plane.folder, binaries, kubectl)
        self.kubelets = HAMiKubelets(plane)

    # MARK: Set-up

    def start(self, program: pathlib.Path) -> None:
        self.kubelets.add([registered_node(name, {"gpu": "on"}) for name in HOSTS])
        self.connect(*self.start_hami(program))
        probe = template(share(1000), schedulingGates=[]) | {"metadata": {"name": "probe"}}
        self.expect("HAMi's webhook takes GPU pods", lambda: self.plane.call(
            "POST", f"{OWN_PODS}?dryRun=All", probe)["spec"]["schedulerName"] == HAMI)
        self.expect("HAMi knows the nodes", lambda: all(
            any("handshake" in key for key in annotations(one)) for one in self.nodes()))
        self.create("probe", probe)
        self.expect("HAMi binds a pod without Berth", lambda: self.have_started(["probe"]))
        self.clear()
        (self.folder / "berth.yaml").write_text(json.dumps({
            "apiVersion": "berth.dev/v1alpha1", "kind": "BerthConfiguration",
            "schedulerNames": ["default-scheduler", "berth", HAMI]}))
        self.controller.start()

    def start_hami(self, program: pathlib.Path) -> tuple[str, str]:
        """Returns its URL, and its certificate in base64."""
        key, certificate, devices = (self.folder / f"hami.{suffix}" for suffix in ("key", "crt", "yaml"))
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", certificate,
             "-subj", "/CN=hami", "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
        devices.write_text(json.dumps({"nvidia": {
            "resourceCountName": GPU, "resourceMemoryName": MEMORY, "resourceCoreName": CORES,
            "resourceMemoryPercentageName": f"{MEMORY}-percentage", "defaultGPUNum": 1, "memoryFactor": 1}}))
        port, metrics = free_ports(2)
        self.start_neighbour(
            program, f"--http_bind=127.0.0.1:{port}", f"--metrics-bind-address=127.0.0.1:{metrics}",
            f"--cert_file={certificate}", f"--key_file={key}", f"--scheduler-name={HAMI}",
            f"--device-config-file={devices}", "--node-label-selector=gpu=on", "--kube-qps=100", "--kube-burst=200")
        return f"https://127.0.0.1:{port}", base64.b64encode(certificate.read_bytes()).decode()

    def connect(self, url: str, authority: str) -> None:
        """Configures the webhook and a second kube-scheduler as HAMi's chart does."""
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}
        self.plane.call("POST", "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", {
            "metadata": {"name": "hami-webhook"}, "webhooks": [{
                "name": "vgpu.hami.io", "admissionReviewVersions": ["v1beta1"], "sideEffects": "None", "rules": [rule],
                "failurePolicy": "Ignore", "clientConfig": {"url": f"{url}/webhook", "caBundle": authority}}]})
        extender = {
            "urlPrefix": url, "enableHTTPS": True, "tlsConfig": {"caData": authority}, "filterVerb": "filter",
            "bindVerb": "bind", "nodeCacheCapable": True, "weight": 1, "httpTimeout": "30s",
            "managedResources": [{"name": name, "ignoredByScheduler": True} for name in (GPU, MEMORY, CORES)]}
        self.scheduler = self.plane.start_scheduler(
            configuration=f"{SCHEDULER}\nprofiles: [{{schedulerName: {HAMI}}}]\nextenders: [{json.dumps(extender)}]")

    # MARK: Plays

    def kinds(self) -> None:
        """One node gets each kind of request."""
        host = HOSTS[0]
        own = {card(host, 2), card(host, 3)}
        kinds = {"own-list": (share(3000), {USE: ",".join(sorted(own))}), "small": (share(2000), {}),
                 "whole": ({GPU: 1}, {}), "two-cards": (share(5000, 2), {}), "cores": (share(2000) | {CORES: 30}, {})}
        for name, (limits, notes) in kinds.items():
            self.create(name, template(limits, notes, nodeSelector={"kubernetes.io/hostname": host}))
            self.expect(f"{name} runs", lambda name=name: self.pod(name)["status"]["phase"] == "Running")
        if self.recording:
            items = [self.plane.call("GET", f"{NODES}/{host}"), *map(self.pod, kinds)]
            for item in items:
                del item["metadata"]["managedFields"]
            self.recording.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}, indent=1) + "\n")
        self.check_cards(list(kinds))
        self.check("the user's own list is only narrowed", allocated(self.pod("own-list")) <= own)
        self.clear()

    def churn(self) -> None:
        """Pods of mixed sizes come and go."""
        chance = random.Random(1)
        own = {card(host, index) for host in HOSTS for index in (1, 3)}
        names = [f"churn-{index}" for index in range(self.count)]
        listed = names[7::20]
        for index, name in enumerate(names):
            wait_for("a pod ends", lambda: self.unfinished() < CONCURRENT_PODS, PATIENCE)
            size = chance.choice(SIZES_MIB)
            limits = {3: {GPU: 1}, 5: share(size, 2), 9: share(size) | {CORES: 30}}.get(index % 20, share(size))
            notes = {"e2e/seconds": str(chance.randint(2, 8))}
            if name in listed:
                notes[USE] = ",".join(sorted(own))
            self.create(name, template(limits, notes))
            wait_for("the watch shows the pod", lambda index=index: len(self.kubelets.pods) > index, PATIENCE)
        self.expect(f"{self.count} pods have started", lambda: self.have_started(names))
        self.check_cards(names)
        self.check("users' own lists hold", all(allocated(self.kubelets.started[name]) <= own for name in listed))
        self.clear()

    def shared_gang(self) -> None:
        """A gang of six waits while only four members fit."""
        blockers = [f"blocker-{index}" for index in range(3)]
        for name in blockers:
            self.create(name, template(share(9000, 4)))
        self.expect("other pods use 12 of the 16 cards", lambda: self.have_started(blockers))
        self.submit("gang", 6, template(share(9000)))
        self.expect("Berth says why the gang waits", lambda: any(map(self.placed, self.members("gang"))))
        self.keep("no member is released", lambda: all(
            pod["spec"].get("schedulingGates") for pod in self.members("gang")), 5)
        self.plane.call("DELETE", f"{OWN_PODS}/{blockers[0]}")
        self.expect("the gang starts whole", lambda: self.is_running("gang"))
        self.expect_whole(["gang"], GANG_SECONDS)
        step(f"its members were bound within {self.kubelets.seconds_in_part(['gang']):.0f} s")
        self.check("no member was replaced", len(self.members("gang")) == 6)
        self.finish("gang")

    def own_scheduler(self) -> None:
        """HAMi's device plugin would refuse a pod that Berth binds."""
        pods = {"direct-share": template(share(2000), schedulerName="berth", schedulingGates=[]),
                "direct-whole": template({GPU: 1}, schedulerName="berth", schedulingGates=[]),
                "direct-gated": template(share(2000), schedulerName="berth")}
        for name, pod in pods.items():
            self.create(name, pod)
        self.keep("Berth binds no GPU pod to HAMi's nodes", lambda: not any(
            self.pod(name)["spec"].get("nodeName") for name in pods), 10)
        reasons = {self.placed(self.pod(name)) for name in pods}
        self.check(f"the reasons name the scheduler: {reasons}", all("scheduler" in one for one in reasons))
        self.clear()

    def cordoned_card(self) -> None:
        """The chosen card is cordoned between the release and HAMi's decision."""
        self.scheduler.send_signal(signal.SIGSTOP)
        self.submit("cordoned", 1, template(share(2000)))
        self.expect("Berth releases the pod", lambda: any(map(chosen, self.members("cordoned"))))
        # Paused, Berth cannot replace the pod before HAMi sees it.
        self.controller.process.send_signal(signal.SIGSTOP)
        first = self.members("cordoned")[0]
        host = annotations(first)["berth.dev/pinned-node"]
        self.kubelets.annotate(f"{NODES}/{host}", {CORDON: ",".join(chosen(first))})
        self.register_again(host)
        self.scheduler.send_signal(signal.SIGCONT)
        self.expect("HAMi decides", lambda: self.is_refused("cordoned") or self.is_running("cordoned"))
        self.check("HAMi refuses the pod", self.is_refused("cordoned"))
        self.controller.process.send_signal(signal.SIGCONT)
        self.expect("the Job runs on another card", lambda: self.is_running("cordoned"))
        self.finish("cordoned")
        self.kubelets.annotate(f"{NODES}/{host}", {CORDON: None})
        self.register_again(host)

    def ignored_node(self) -> None:
        """HAMi refuses a pod for a reason that Berth cannot see: the node does not match HAMi's node selector."""
        self.kubelets.add([registered_node("ignored", {"spare": "true"})])
        self.submit("ignored", 1, template(share(2000), nodeSelector={"spare": "true"}))
        self.expect("HAMi refuses the pod", lambda: self.is_refused("ignored"))
        self.plane.call("PATCH", f"{NODES}/{HOSTS[0]}", {"metadata": {"labels": {"spare": "true"}}}, MERGE)
        self.expect("the Job runs on another node", lambda: self.is_running("ignored"))
        self.finish("ignored")
        self.kubelets.lose("ignored")

    # MARK: Steps

    def register_again(self, host: str) -> None:
        """Makes HAMi refresh its copy of the node. It does so at once if any node is added."""
        handshake = "hami.io/node-handshake"
        self.kubelets.annotate(f"{NODES}/{host}", {handshake: None})
        self.plane.call("POST", NODES, {"metadata": {"name": "passing"}})
        self.plane.call("DELETE", f"{NODES}/passing")
        self.expect("HAMi reads the node", lambda: handshake in annotations(self.plane.call("GET", f"{NODES}/{host}")))

    def create(self, name: str, pod: Object) -> None:
        self.plane.call("POST", OWN_PODS, pod | {"metadata": pod["metadata"] | {"name": name}})

    def submit(self, name: str, size: int, pod: Object) -> None:
        self.kubelets.gangs[name] = size
        self.plane.call("POST", JOBS.format("default"), {"metadata": {"name": name}, "spec": {
            "completionMode": "Indexed", "completions": size, "parallelism": size, "template": pod}})

    def pod(self, name: str) -> Object:
        return self.plane.call("GET", f"{OWN_PODS}/{name}")

    def is_refused(self, job: str) -> bool:
        return any(map(is_unschedulable, self.members(job)))

    def have_started(self, names: list[str]) -> bool:
        with self.kubelets.lock:
            return set(names) <= {pod["metadata"]["name"] for pod in self.kubelets.pods.values()
                                  if pod["status"]["phase"] in ("Running", "Succeeded")}

    def unfinished(self) -> int:
        with self.kubelets.lock:
            return sum(pod["status"]["phase"] != "Succeeded" for pod in self.kubelets.pods.values())

    def check_cards(self, names: list[str]) -> None:
        wrong = [pod for pod in map(self.kubelets.started.get, names) if chosen(pod) != allocated(pod)]
        for pod in wrong:
            step(f"{pod['metadata']['name']}: Berth chose {sorted(chosen(pod))}, HAMi gave {sorted(allocated(pod))}")
        self.check(f"each pod has the cards that Berth chose ({len(names) - len(wrong)} of {len(names)})", not wrong)

    def finish(self, job: str) -> None:
        self.check_cards([pod["metadata"]["name"] for pod in self.members(job) if pod["status"]["phase"] == "Running"])
        self.end([job])
        self.clear()

    def clear(self) -> None:
        if self.kubelets.refused:
            self.fail(f"a node refused pods: {'; '.join(self.kubelets.refused)}")
        self.plane.call("DELETE", OWN_PODS)
        wait_for("all pods are gone", lambda: not self.kubelets.pods, PATIENCE)
