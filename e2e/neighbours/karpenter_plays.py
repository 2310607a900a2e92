"""The controller with `pools: auto` beside Karpenter."""

import json
import pathlib

from neighbour_story import BOOT_SECONDS, GPU, POOL_LABEL, NeighbourStory, Object
from real_plane import free_ports
from simulated_kubelets import MERGE, NODES

POOLS, CLAIMS = "/apis/karpenter.sh/v1/nodepools", "/apis/karpenter.sh/v1/nodeclaims"
CLASSES = "/apis/karpenter.kwok.sh/v1alpha1/kwoknodeclasses"
FAMILY, TYPE = "karpenter.kwok.sh/instance-family", "node.kubernetes.io/instance-type"
OFFERED = [{"key": "karpenter.sh/capacity-type", "operator": "In", "values": ["on-demand"]},
           {"key": "topology.kubernetes.io/zone", "operator": "In", "values": ["us-east-1a"]}]
NO_C5 = {"key": FAMILY, "operator": "NotIn", "values": ["c5"]}
DISRUPTION = {"consolidationPolicy": "WhenEmptyOrUnderutilized", "consolidateAfter": "5s",
              "budgets": [{"nodes": "100%"}]}
PROTECTED = {"karpenter.sh/do-not-disrupt": "true"}


def machine(name: str, price: float, resources: dict[str, str]) -> Object:
    return {"name": name, "architecture": "amd64", "operatingSystems": ["linux"], "resources": resources,
            "offerings": [{"Price": price, "Available": True, "Requirements": OFFERED}]}


class KarpenterPlays(NeighbourStory):
    PLAYS = ("ordinary_pods", "rules", "web_pod", "budget", "limits", "forbidden", "expiry", "deleted_pool")
    COMPONENT = "node-claims"

    def start(self, program: pathlib.Path, source: pathlib.Path) -> None:
        self.apply(source / "pkg/apis/crds", source / "kwok/apis/crds")
        self.expect("Karpenter's kinds are served", lambda: all(map(self.is_served, (POOLS, CLAIMS, CLASSES))))
        types = self.folder / "types.json"
        types.write_text(json.dumps([machine("m5.large", 0.096, {"cpu": "2", "memory": "8Gi"}),
                                     machine("p5.48xlarge", 55.04, {"cpu": "192", "memory": "2000Gi", GPU: "8"})]))
        metrics, health = free_ports(2)
        self.start_neighbour(program, f"--instance-types-file-path={types}", "--disable-leader-election",
                             f"--metrics-port={metrics}", f"--health-probe-port={health}")
        self.plane.call("POST", CLASSES, {
            "apiVersion": "karpenter.kwok.sh/v1alpha1", "kind": "KWOKNodeClass", "metadata": {"name": "default"},
            "spec": {"nodeRegistrationDelay": f"{BOOT_SECONDS}s"}})
        self.plane.call("POST", POOLS, {
            "apiVersion": "karpenter.sh/v1", "kind": "NodePool", "metadata": {"name": "gpus"}, "spec": self.pool()})
        # Berth does not know the machines of this cloud, so it learns the type from a node. The pod fills that node.
        self.deploy("first", 1, {"cpu": "191800m", GPU: "8"})
        self.expect("Karpenter has bought a node for an ordinary pod", lambda: self.hosts("first"))
        # The plays change the NodePool, after which Karpenter would replace the node.
        self.plane.call("PATCH", f"{NODES}/{self.hosts('first')[0]}", {"metadata": {"annotations": PROTECTED}}, MERGE)

    @staticmethod
    def pool(requirement: Object = NO_C5, gpus: int = 800, expiry: str = "168h", **disruption: object) -> Object:
        """A NodePool without taints."""
        return {"limits": {GPU: gpus}, "disruption": DISRUPTION | disruption, "template": {"spec": {
            "nodeClassRef": {"group": "karpenter.kwok.sh", "kind": "KWOKNodeClass", "name": "default"},
            "requirements": [*OFFERED, requirement], "expireAfter": expiry, "terminationGracePeriod": "2h"}}}

    def begin(self, pool: Object) -> None:
        self.expect("only the first node is left", lambda: len(self.nodes()) == 1)
        self.plane.call("PATCH", f"{POOLS}/gpus", {"spec": pool}, "application/merge-patch+json")
        self.configure("auto")

    def claims(self) -> list[Object]:
        """Berth's own."""
        return list(self.plane.call("GET", f"{CLAIMS}?labelSelector={POOL_LABEL}")["items"])

    def running_gang(self, name: str) -> str:
        job = self.gang(name)
        self.expect(f"{name}: the gang runs", lambda: self.is_running(job))
        return job

    def expect_no_purchase(self, name: str, why: str) -> None:
        before = len(self.claims())
        job = self.gang(name)
        self.keep(f"{name}: nothing is bought {why}", lambda: len(self.claims()) <= before)
        self.check(f"{name}: the controller has seen the gang", any(map(self.placed, self.members(job))))
        self.end([job])

    # MARK: Plays

    def ordinary_pods(self) -> None:
        self.begin(self.pool())
        self.deploy("held", 1, {"cpu": "3"}, gated=True)
        self.deploy("web", 6, {"cpu": "500m"})
        self.keep("no GPU machine is bought for pods without GPUs", lambda: not self.claims())
        self.undeploy("held")
        self.deploy("model", 2, {GPU: "8"})
        self.keep("ordinary GPU pods are left to Karpenter", lambda: not self.claims())
        self.expect("they all run", lambda: len(self.hosts("web") + self.hosts("model")) == 8)
        self.undeploy("web", "model")

    def rules(self) -> None:
        self.begin(self.pool())
        job = self.running_gang("rules")
        specs = [claim["spec"] for claim in self.claims()]
        self.check("each claim has the NodePool's requirement, expiry and grace period", len(specs) == 2 and all(
            NO_C5 in spec["requirements"] and spec["expireAfter"].startswith("168h")
            and spec["terminationGracePeriod"].startswith("2h") for spec in specs))
        self.end([job])

    def web_pod(self) -> None:
        self.begin(self.pool())
        self.deploy("web", 1, {"cpu": "200m"})
        self.expect("the web pod runs", lambda: self.hosts("web"))
        job = self.running_gang("host")
        self.expect("Karpenter moves the web pod to the gang", lambda: set(self.hosts("web")) & set(self.bought()))
        self.end([job])
        self.expect("the web pod runs on a small node, and the gang's nodes are gone", lambda: not self.claims() and
                    self.hosts("web") == [one["metadata"]["name"] for one in self.nodes(f"{TYPE}%3Dm5.large")] != [])
        self.undeploy("web")

    def budget(self) -> None:
        self.begin(self.pool(budgets=[{"nodes": "0"}]))
        self.end([self.running_gang("kept")])
        self.keep("a budget of 0 nodes keeps the empty nodes", lambda: len(self.bought()) == 2)
        self.plane.call("PATCH", f"{POOLS}/gpus", {"spec": self.pool()}, "application/merge-patch+json")
        self.configure("auto")

    def limits(self) -> None:
        self.begin(self.pool(gpus=24))
        self.deploy("model", 2, {GPU: "8"})
        self.expect("Karpenter uses up the limit", lambda: len(self.hosts("model")) == 2)
        self.expect_no_purchase("late", "beyond the limit")
        self.undeploy("model")

    def forbidden(self) -> None:
        self.begin(self.pool({"key": FAMILY, "operator": "In", "values": ["m5"]}))
        self.expect_no_purchase("forbidden", "of a family that the NodePool forbids")

    def expiry(self) -> None:
        self.begin(self.pool(expiry="90s"))
        job = self.running_gang("short")
        old, first = set(self.hosts(job)), {pod["metadata"]["uid"] for pod in self.members(job)}
        self.expect("the members are told to checkpoint", lambda: any(
            "berth.dev/checkpoint-by" in pod["metadata"].get("annotations", {}) for pod in self.members(job)))
        self.expect("replacements are ordered", lambda: len(self.claims()) > 2)
        self.check("before Karpenter expires a node", not any(
            "deletionTimestamp" in claim["metadata"] for claim in self.claims()
        ) and first == {pod["metadata"]["uid"] for pod in self.members(job)})
        self.expect("the gang runs on them", lambda: self.is_running(job) and not old & set(self.hosts(job)))
        self.end([job])

    def deleted_pool(self) -> None:
        """Must be the last play."""
        self.begin(self.pool())
        job = self.running_gang("orphan")
        self.undeploy("first")
        self.plane.call("DELETE", f"{POOLS}/gpus")
        self.configure("auto")
        self.expect_no_purchase("after", "from a deleted NodePool")
        self.end([job])
        self.expect("its nodes are still scaled down", lambda: not self.claims())
