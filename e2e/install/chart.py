#!/usr/bin/env python3
"""Installs, upgrades and removes the chart on a real control plane with simulated nodes, as the guides say.

usage: chart.py BIN [PLAY ...], BIN being the folder with the built `berth`

Takes helm, etcd and Kubernetes' programs from the folder in KUBERNETES_BIN, or else from PATH, and does nothing if one
of them is missing. The plays need Kubernetes 1.30 to 1.35, where admission policies are off by default. Before 1.34,
the parts with claims and policies are skipped.
"""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "e2e/harness"))
from helm_release import NAMESPACE, PATIENCE, SERVICE_RANGE, Json, Release
from real_plane import PROGRAMS, RealPlane, missing_programs, wait_for
from simulated_kubelets import MERGE, Kubelets, node

# The release from which an upgrade is tested.
RELEASED_COMMIT = "0eeb002c"
GATE = "berth.dev/placement"
# Of this release, and of earlier ones.
TAINT_PREFIXES = ("status-taint.cluster-autoscaler.kubernetes.io/berth-", "berth.dev/")
NODES = [f"gpu-{index}" for index in range(6)]
PODS = "/api/v1/namespaces/default/pods"
JOBS = "/apis/batch/v1/namespaces/default/jobs"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
ADMISSION = "/apis/admissionregistration.k8s.io"
DEVICES = "/apis/resource.k8s.io/v1"


def expect(what: str, is_so: Callable[[], object]) -> None:
    wait_for(what, is_so, PATIENCE)
    print(f"e2e: {what}", flush=True)


def check(what: str, is_so: object, found: object = "") -> None:
    if not is_so:
        sys.exit(f"e2e: not true: {what}\n{found}")
    print(f"e2e: {what}", flush=True)


def template(app: str, gpus: int, *, claims: bool = False, **more: object) -> Json:
    """A pod that says nothing of Berth."""
    resources: Json = {"limits": {"cpu": "4"}}
    spec: Json = {"terminationGracePeriodSeconds": 1,
                  "containers": [{"name": "main", "image": "none", "resources": resources}], **more}
    if claims:
        resources["claims"] = [{"name": "gpus"}]
        spec["resourceClaims"] = [{"name": "gpus", "resourceClaimTemplateName": f"gpus-{gpus}"}]
    elif gpus:
        resources["limits"]["nvidia.com/gpu"] = str(gpus)
    return {"metadata": {"generateName": f"{app}-", "labels": {"app": app}}, "spec": spec}


class Plays:
    def __init__(self, plane: RealPlane, berth: pathlib.Path) -> None:
        self.plane, self.release, self.kubelets = plane, Release(plane, berth), Kubelets(plane)
        self.is_before_1_34 = not plane.finds(DEVICES)
        nodes = [node(name, labels={"node.kubernetes.io/instance-type": "p5.48xlarge"}) for name in NODES]
        for index, one in enumerate(nodes):
            one["status"] |= self.release.logs.node_status()
            one["spec"] = {"providerID": f"aws:///us-east-1a/i-{index}"}
        self.kubelets.add(nodes)
        plane.call("POST", "/api/v1/namespaces", {"metadata": {"name": "other"}})
        account = "/api/v1/namespaces/other/serviceaccounts/default"
        wait_for("the namespace has its account", lambda: plane.finds(account))

    # MARK: Workloads

    def deploy(self, name: str, replicas: int) -> None:
        spec = {"replicas": replicas, "selector": {"matchLabels": {"app": name}}, "template": template(name, 1)}
        self.plane.call("POST", DEPLOYMENTS, {"metadata": {"name": name}, "spec": spec})

    def job(self, pod: Json, parallelism: int, completions: int = 0) -> None:
        pod["spec"]["restartPolicy"] = "Never"
        spec = {"completionMode": "Indexed", "parallelism": parallelism, "completions": completions or parallelism,
                "template": pod}
        self.plane.call("POST", JOBS, {"metadata": {"name": pod["metadata"]["labels"]["app"]}, "spec": spec})

    def pods(self, app: str = "") -> list[Json]:
        with self.kubelets.lock:
            return [pod for pod in self.kubelets.pods.values() if pod["metadata"]["namespace"] == "default"
                    and app in ("", pod["metadata"]["labels"]["app"])]

    def nodes(self, app: str) -> list[str]:
        """The node of each running pod."""
        return [pod["spec"]["nodeName"] for pod in self.pods(app) if pod["status"]["phase"] == "Running"]

    def is_placed_by_berth(self, app: str) -> bool:
        return all(pod["metadata"].get("annotations", {}).get("berth.dev/pinned-node") == pod["spec"]["nodeName"]
                   for pod in self.pods(app))

    def gates(self, pod: Json, namespace: str = "default") -> list[str]:
        """The gates that the API server would give a new pod."""
        admitted = self.plane.call("POST", f"/api/v1/namespaces/{namespace}/pods?dryRun=All", pod)
        return sorted(gate["name"] for gate in admitted["spec"].get("schedulingGates", []))

    def end_workloads(self) -> None:
        for path in (DEPLOYMENTS, JOBS, PODS):
            self.plane.call("DELETE", path, {"propagationPolicy": "Background"})
        wait_for("the pods are gone", lambda: not self.pods(), PATIENCE)

    def check_gating(self) -> None:
        expect("a new GPU pod gets the gate", lambda: self.gates(template("a", 1)) == [GATE])
        if not self.is_before_1_34:
            check("so does a pod that claims a GPU", self.gates(template("a", 1, claims=True)) == [GATE])
        queued = template("a", 1, schedulingGates=[{"name": "example.com/queue"}])
        check("another gate is kept", self.gates(queued) == [GATE, "example.com/queue"])
        check("pods without a GPU, of another scheduler or of an excluded namespace get none", not any(
            [self.gates(template("a", 0)), self.gates(template("a", 1, schedulerName="volcano")),
             self.gates(template("a", 1), "other")]))

    def check_nothing_is_left(self) -> None:
        rbac = "/apis/rbac.authorization.k8s.io/v1"
        paths = [f"{rbac}/{kind}" for kind in ("clusterroles", "clusterrolebindings", "roles", "rolebindings")] + [
            f"{ADMISSION}/v1/mutatingwebhookconfigurations", f"{ADMISSION}/v1beta1/mutatingadmissionpolicies",
            f"{ADMISSION}/v1beta1/mutatingadmissionpolicybindings", "/apis/scheduling.k8s.io/v1/priorityclasses",
            "/api/v1/serviceaccounts", "/api/v1/services", "/apis/apps/v1/deployments",
            "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas"]
        left = [f"{path}/{one['metadata']['name']}" for path in paths if self.plane.finds(path)
                for one in self.plane.call("GET", path)["items"] if one["metadata"]["name"].startswith("berth")]
        check("no right, webhook, policy or controller is left", not left, left)

    def released_chart(self) -> str | None:
        archive = subprocess.run(["git", "archive", RELEASED_COMMIT, "charts/berth"], capture_output=True)
        if archive.returncode:
            print(f"e2e: skipped: this clone lacks the commit {RELEASED_COMMIT}")
            return None
        folder = self.plane.folder / RELEASED_COMMIT
        folder.mkdir(exist_ok=True)
        subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
        return str(folder / "charts" / "berth")

    # MARK: Plays

    def webhook(self) -> None:
        """From the dry run to the uninstall, on a cluster without admission policies."""
        self.release.helm("lint", "--strict", "charts/berth")
        self.release.install("charts/berth", "dryRun=true,packGPUs=true")
        self.release.start_controller()
        self.see_the_gain()
        self.release.upgrade("dryRun=false,packExcludedNamespaces={other}")
        self.check_gating()
        if not self.is_before_1_34:
            self.claim_devices()
        self.job(template("tasks", 8), parallelism=8, completions=20)
        expect("a Job of independent tasks runs as far as it fits", lambda: len(self.nodes("tasks")) == len(NODES))
        self.end_workloads()
        self.deploy("chat", 8)
        expect("a plain Deployment runs", lambda: len(self.nodes("chat")) == 8)
        check("it takes one node", len(set(self.nodes("chat"))) == 1, self.nodes("chat"))
        self.job(template("train", 4), 4)
        expect("a plain gang runs", lambda: len(self.nodes("train")) == 4)
        check("Berth has placed it", self.is_placed_by_berth("train"))
        check("it takes two nodes", len(set(self.nodes("train"))) == 2, self.nodes("train"))
        self.leave()

    def see_the_gain(self) -> None:
        self.deploy("chat", 4)
        expect("in a dry run, kube-scheduler spreads a Deployment", lambda: len(set(self.nodes("chat"))) == 4)
        expect("the dry run says that one node would do", lambda: {"nodesInUse": 4, "nodesNeeded": 1}.items()
               <= self.release.plan().get("packing", {}).items())
        text = self.berth("plan").stdout
        check("so does berth plan, with the price", "would need 1 of their 4 nodes, which saves" in text, text)
        self.end_workloads()

    def claim_devices(self, rounds: int = 4) -> None:
        """Single pods that claim devices arrive while a gang is released."""
        self.plane.call("POST", f"{DEVICES}/deviceclasses", {"metadata": {"name": "gpu"}, "spec": {}})
        for name in NODES:
            self.plane.call("POST", f"{DEVICES}/resourceslices", {"metadata": {"name": name}, "spec": {
                "driver": "gpu.example.com", "nodeName": name, "devices": [{"name": f"d{at}"} for at in range(8)],
                "pool": {"name": name, "generation": 1, "resourceSliceCount": 1}}})
        for count in (1, 8):
            request = {"name": "gpus", "exactly": {"deviceClassName": "gpu", "count": count}}
            self.plane.call("POST", f"{DEVICES}/namespaces/default/resourceclaimtemplates", {
                "metadata": {"name": f"gpus-{count}"}, "spec": {"spec": {"devices": {"requests": [request]}}}})
        for _ in range(rounds):
            self.job(template("gang", 8, claims=True), 4)
            wait_for("the gang is being released", lambda: any(
                pod["status"].get("nominatedNodeName") or pod["spec"].get("nodeName") for pod in self.pods("gang")))
            first = {pod["metadata"]["uid"] for pod in self.pods("gang")}
            for _ in range(3):
                self.plane.call("POST", PODS, template("single", 1, claims=True))
            wait_for("all pods run", lambda: len(self.nodes("")) == 7, PATIENCE)
            check("a gang that claims devices starts whole beside single pods",
                  {pod["metadata"]["uid"] for pod in self.pods("gang")} == first)
            self.end_workloads()
        self.plane.call("DELETE", f"{DEVICES}/resourceslices")

    def leave(self) -> None:
        """The controller stops while pods wait behind its gate, and nodes have its taints."""
        self.job(template("waits", 8), 4)
        expect("a gang that does not fit is told so", lambda: sum(
            one["type"] == "berth.dev/Placed" for pod in self.pods("waits")
            for one in pod["status"].get("conditions", [])) == 4)
        check("berth cleanup refuses to run beside the controller", "renews its lease" in self.berth("cleanup").stderr)
        self.release.stop_controller()
        self.plane.call("DELETE", f"{JOBS}/train", {"propagationPolicy": "Background"})
        self.plane.call("POST", PODS, template("late", 1))
        expect("without the controller, a new GPU pod goes to kube-scheduler", lambda: self.nodes("late"))
        waiting = self.pods("waits")[0]["metadata"]["name"]
        self.plane.call("PATCH", f"{PODS}/{waiting}/status", {"status": {"nominatedNodeName": NODES[0]}}, MERGE)
        keys = [prefix + name for prefix in TAINT_PREFIXES for name in ("giving-back", "interruption")]
        for name, key in zip(NODES[1:], keys, strict=False):
            taints = [{"key": key, "effect": "NoSchedule"}]
            self.plane.call("PATCH", f"/api/v1/nodes/{name}", {"spec": {"taints": taints}}, MERGE)
        self.plane.call("POST", f"/api/v1/namespaces/{NAMESPACE}/configmaps", {
            "metadata": {"name": "launch", "labels": {"berth.dev/launch-claim": "true"}},
            "data": {"pool": "h100", "instanceType": "p5.48xlarge", "zone": "us-east-1a", "capacityType": "spot",
                     "count": "1", "since": "0", "phase": "launched", "machines": "i-5=joined"}})
        text = self.berth("cleanup", "--dry-run").stdout
        check("its dry run lists the changes", f"{waiting}: would remove gate, nomination, condition" in text, text)
        check("and makes none", all(pod["spec"].get("schedulingGates") for pod in self.pods("waits")))

        text = self.release.uninstall()
        machine = "i-5: pool h100, p5.48xlarge in us-east-1a, node gpu-5"
        check("helm uninstall names the bought machine", machine in text, text)
        expect("no pod is stuck", lambda: len(self.nodes("waits")) == 4 and len(self.nodes("")) == len(self.pods()))
        text = json.dumps([one["spec"] for one in self.plane.call("GET", "/api/v1/nodes")["items"]])
        check("no node has a taint of Berth", "berth" not in text, text)
        self.check_nothing_is_left()
        self.plane.call("DELETE", f"/api/v1/namespaces/{NAMESPACE}/configmaps/launch")
        self.end_workloads()

    def upgrades(self) -> None:
        """`--reuse-values` brings none of the values that a released chart lacks."""
        member = template("a", 1)
        member["metadata"]["labels"]["pod-group.scheduling.sigs.k8s.io/name"] = "gang"
        if not (chart := self.released_chart()):
            return
        self.release.install(chart, "buyNodes=true")
        self.release.upgrade("image.tag=second")
        check(f"after an upgrade from {RELEASED_COMMIT}, pods get no gate", not self.gates(template("a", 1)))
        self.job(template("train", 8, schedulingGates=[{"name": GATE}]), 2)
        expect("a gated gang runs", lambda: len(self.nodes("train")) == 2)
        self.release.upgrade("holdGangs=true")
        expect("holdGangs gates a member of a gang", lambda: self.gates(member) == [GATE])
        check("but no single pod", not self.gates(template("a", 1)))
        self.release.upgrade("packGPUs=true,packNamespaces={default}")
        self.check_gating()
        self.release.uninstall()
        self.check_nothing_is_left()
        self.end_workloads()

    def access(self) -> None:
        """A new installation is closed and stays so, an open one stays open, and a dry run may not write."""
        def upgrade(*arguments: str) -> tuple[bool, str]:
            notes = self.release.helm("upgrade", "berth", "charts/berth", "--set", "dryRun=true", *arguments)
            return "--authorize-pages" in self.release.helm("get", "manifest", "berth"), notes

        self.release.install("charts/berth", "dryRun=true")
        check("the pages of a new installation stay closed in an upgrade", upgrade()[0])
        rules = self.plane.call("GET", "/apis/rbac.authorization.k8s.io/v1/clusterroles/berth")["rules"]
        check("a dry run only reads", {verb for rule in rules for verb in rule["verbs"]} == {"get", "list", "watch"})
        self.release.helm("uninstall", "berth")
        self.release.install("charts/berth", "dryRun=true,pageAccess=open")
        is_closed, notes = upgrade()
        check("open pages stay open, with a note", not is_closed and "pageAccess=authorized" in notes, notes)
        check("one value closes them", upgrade("--set", "pageAccess=authorized")[0])
        self.release.helm("uninstall", "berth")
        self.check_nothing_is_left()

    def published(self) -> None:
        """What the annotations of `make release` do, also with values of an earlier release."""
        def publish(digest: str) -> str:
            chart = shutil.copytree("charts/berth", self.plane.folder / digest)
            annotations = {"berth.dev/image-digest": f"sha256:{digest}", "berth.dev/image-architectures": "amd64,arm64"}
            with open(chart / "Chart.yaml", "a") as file:
                print("annotations:", json.dumps(annotations), file=file)
            return str(chart)

        def upgrade(chart: str, *arguments: str) -> tuple[str, list[list[str]]]:
            """The image, and the keys in each node selector term."""
            self.release.helm("upgrade", "--install", "--create-namespace", "berth", chart, *arguments)
            deployment = self.plane.call("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/berth")
            spec = deployment["spec"]["template"]["spec"]
            terms = spec.get("affinity", {}).get("nodeAffinity", {}).get(required, {}).get("nodeSelectorTerms", [])
            return spec["containers"][0]["image"], [[one["key"] for one in term["matchExpressions"]] for term in terms]

        required, arch = "requiredDuringSchedulingIgnoredDuringExecution", "kubernetes.io/arch"
        first, second = publish("1" * 64), publish("2" * 64)
        image, keys = upgrade(first, "--set", "dryRun=true")
        check("a published chart pins its image and architectures", image.endswith("1" * 64) and keys == [[arch]])
        terms = [{"matchExpressions": [{"key": key, "operator": "Exists"}]} for key in "ab"]
        affinity = json.dumps({"nodeAffinity": {required: {"nodeSelectorTerms": terms}}})
        image, keys = upgrade(second, "--reuse-values", "--set-json", f"affinity={affinity}")
        check("--reuse-values takes the next chart's image", image.endswith("2" * 64), image)
        check("each term of the user's affinity selects the architectures", keys == [["a", arch], ["b", arch]], keys)
        found = upgrade(second, "--reuse-values", "--set", "image.tag=own")
        check("an own tag drops both", found == ("berth:own", [["a"], ["b"]]), found)
        self.release.helm("uninstall", "berth")

    def policy(self) -> None:
        """The same switch on a cluster with admission policies, where a release already had `holdGangs`."""
        if self.is_before_1_34:
            return print("e2e: skipped: admission policies need Kubernetes 1.34")
        self.plane.apiserver_command += [
            "--feature-gates=MutatingAdmissionPolicy=true",
            "--runtime-config=admissionregistration.k8s.io/v1beta1=true"]
        self.plane.restart_apiserver()
        self.release.install("charts/berth", "holdGangs=true")
        self.release.upgrade("packGPUs=true,packExcludedNamespaces={other}")
        check("there is no webhook", not self.plane.finds(f"{ADMISSION}/v1/mutatingwebhookconfigurations/berth"))
        self.check_gating()
        self.deploy("chat", 8)
        expect("a plain Deployment runs", lambda: len(self.nodes("chat")) == 8)
        check("it takes one node", len(set(self.nodes("chat"))) == 1, self.nodes("chat"))
        self.outage()
        self.plane.call("POST", PODS, template("late", 1))
        self.release.uninstall()
        expect("a pod that got the gate without a controller runs after the uninstall", lambda: self.nodes("late"))
        self.check_nothing_is_left()

    def outage(self) -> None:
        """The controller dies with its lease, and does not return. The policy is installed again afterwards."""
        assert self.release.controller
        self.release.controller.kill()
        self.plane.call("DELETE", f"{PODS}/{self.pods('chat')[0]['metadata']['name']}")
        expect("without the controller, the successor of a lost pod stays gated",
               lambda: any(pod["spec"].get("schedulingGates") for pod in self.pods("chat")))
        self.release.helm("upgrade", "berth", "charts/berth", "--reuse-values", "--set", "dryRun=true")
        done = self.berth("cleanup")
        check("the pause needs no controller", not done.returncode and "policy" not in done.stdout, done)
        expect("the successor runs", lambda: len(self.nodes("chat")) == len(self.pods("chat")) == 8)
        check("new pods get no gate", not self.gates(template("a", 1)))
        self.release.helm("upgrade", "berth", "charts/berth", "--reuse-values", "--set", "dryRun=false")
        expect("after the pause they get it again", lambda: self.gates(template("a", 1)) == [GATE])
        text = self.berth("cleanup").stdout
        check("berth cleanup alone names the policies", "policybinding berth-hold-gangs berth-pack-gpus" in text, text)

    def berth(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        command = [str(self.release.berth), *arguments, f"--kubeconfig={self.plane.kubeconfig}"]
        return subprocess.run(command, text=True, capture_output=True, timeout=PATIENCE)


def main() -> None:
    berth = pathlib.Path(sys.argv[1]).resolve() / "berth"
    os.chdir(pathlib.Path(__file__).resolve().parents[2])
    if folder := os.environ.pop("KUBERNETES_BIN", None):
        os.environ["PATH"] = f"{folder}:{os.environ['PATH']}"
    if missing := missing_programs((*PROGRAMS, "helm")):
        return print(f"e2e: skipped: neither on PATH nor in KUBERNETES_BIN: {', '.join(missing)}")
    # Everything is on loopback, also the name of the webhook's Service.
    os.environ["NO_PROXY"] = os.environ["no_proxy"] = "*"
    # Its processes are ended, whatever ends this one.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(prefix="berth-e2e-") as name:
        plane, plays = None, None
        try:
            plane = RealPlane(name, apiserver_flags=["--service-cluster-ip-range", SERVICE_RANGE])
            plays = Plays(plane, berth)
            for play in sys.argv[2:] or ["webhook", "upgrades", "access", "published", "policy"]:
                getattr(plays, play)()
        except BaseException:
            for log in pathlib.Path(name).glob("*.log"):
                print(log.read_text()[-3000:], file=sys.stderr)
            raise
        finally:
            if plays:
                plays.kubelets.stop()
            if plane:
                plane.stop()
    print("e2e: the chart passed")


if __name__ == "__main__":
    main()
