"""The controller beside cluster-autoscaler, with one node group of at most four nodes, labelled as on AKS."""

import json
import pathlib
import time
from functools import partial

from neighbour_story import GPU, NeighbourStory, Object
from real_plane import free_ports

REQUESTS = "/apis/autoscaling.x-k8s.io/v1/namespaces/berth-system/provisioningrequests"
STATUS = "/api/v1/namespaces/kube-system/configmaps/cluster-autoscaler-status"
PLACEHOLDERS = "/api/v1/namespaces/berth-system/pods"
PROTECTION = "cluster-autoscaler.kubernetes.io/scale-down-disabled"
GROUP = {"kubernetes.azure.com/agentpool": "h100"}
TYPE, ZONE = "Standard_ND96isr_H100_v5", "eastus-1"
AMOUNTS = {"cpu": "96", "memory": "1800Gi", "pods": "110", GPU: "8"}
TEMPLATE = {
    "apiVersion": "v1", "kind": "Node",
    "status": {"allocatable": AMOUNTS, "capacity": AMOUNTS, "conditions": [{"type": "Ready", "status": "False"}]},
    "metadata": {"name": "h100", "annotations": {"cluster-autoscaler.kwok.nodegroup/max-count": "4"},
                 "labels": GROUP | {"node.kubernetes.io/instance-type": TYPE, "topology.kubernetes.io/zone": ZONE,
                                    "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64"}}}
PROVIDER = {"apiVersion": "v1alpha1", "readNodesFrom": "configmap", "nodes": {"skipTaint": True},
            "nodegroups": {"fromNodeLabelKey": next(iter(GROUP))}, "configmap": {"name": "templates"}}
# A group without nodes cannot be discovered.
POOL: Object = {
    "name": "h100", "instanceTypes": [TYPE], "zones": [ZONE], "capacityTypes": ["on-demand"], "maxNodes": 2,
    "provider": {"provisioningRequests": {"class": "best-effort-atomic-scale-up.autoscaling.x-k8s.io",
                                          "namespace": "berth-system", "nodeSelector": GROUP}}}


class AutoscalerPlays(NeighbourStory):
    PLAYS = ("gang_from_zero", "gang_too_large", "taken_back", "ordinary_pods", "independent_pods")
    COMPONENT = "provisioning-requests"

    def start(self, program: pathlib.Path, source: pathlib.Path) -> None:
        self.apply(source / "apis/config/crd/autoscaling.x-k8s.io_provisioningrequests.yaml")
        self.expect("provisioning requests are served", lambda: self.is_served(REQUESTS))
        templates = {"apiVersion": "v1", "kind": "List", "items": [TEMPLATE]}
        for name, data in (("kwok-provider-config", {"config": PROVIDER}), ("templates", {"templates": templates})):
            self.plane.call("POST", "/api/v1/namespaces/default/configmaps", {
                "metadata": {"name": name}, "data": {key: json.dumps(value) for key, value in data.items()}})
        # It takes a node as its group's template once the node has been ready for a minute.
        self.start_neighbour(
            program, "--cloud-provider=kwok", f"--kubeconfig={self.plane.kubeconfig}", "--leader-elect=false",
            f"--address=127.0.0.1:{free_ports(1)[0]}", "--enable-provisioning-requests=true", "--scan-interval=2s",
            "--scale-down-unneeded-time=70s", "--scale-down-delay-after-add=0s", "--v=2",
            KWOK_PROVIDER_MODE="local", POD_NAMESPACE="default")
        self.expect("the autoscaler reports its status", lambda: self.is_served(STATUS))

    def begin_with_one_node(self) -> None:
        if not self.hosts("first"):
            self.deploy("first", 1, {GPU: "8"})
        self.expect("only the first node is there", lambda: len(self.hosts("first")) == len(self.nodes()) == 1)
        self.configure("auto")

    def are_given_up(self) -> bool:
        taints = [one["spec"].get("taints", []) for one in self.nodes()]
        return all(any("giving-back" in taint["key"] for taint in own) for own in taints)

    def placeholders(self) -> list[Object]:
        return list(self.plane.call("GET", PLACEHOLDERS)["items"])

    # MARK: Plays

    def gang_from_zero(self) -> None:
        """Needs an empty group. Berth has no pools, and makes no ProvisioningRequest."""
        self.configure([])
        for size in (2, 4):
            job = self.job(f"gang-{size}", size, seconds=None, cpu=8)
            self.expect(f"a gang of {size} runs", partial(self.is_running, job))
            self.expect_whole([job])
            time.sleep(10)
            self.check("no placeholder or node is left over", not self.placeholders() and len(self.nodes()) == size)
            self.end([job])
            self.expect("the autoscaler removes the nodes", lambda: not self.nodes())

    def gang_too_large(self) -> None:
        """Needs an empty group, and takes 20 minutes."""
        self.configure([])
        job = self.job("large", 5, seconds=None, cpu=8)
        self.expect("four of five nodes come", lambda: len(self.nodes()) == 4)
        self.keep("they stay, and no member starts", lambda: len(self.nodes()) == 4 and not self.hosts(job), 880)
        self.expect("Berth gives them up", lambda: not self.placeholders())
        self.expect("it says so", lambda: "given them up" in json.dumps(self.members(job)))
        self.expect("the autoscaler removes the nodes", lambda: not self.nodes())
        self.keep("none comes back", lambda: not self.nodes())
        self.end([job])

    def taken_back(self) -> None:
        """Needs an empty group."""
        self.configure([POOL])
        job = self.gang("early")
        self.expect("a gang runs", lambda: self.is_running(job))
        nodes = self.hosts(job)
        self.end([job])
        self.expect("its nodes await their removal", self.are_given_up)
        job = self.gang("next")
        self.expect("the next gang runs", lambda: self.is_running(job))
        self.check("on the same nodes", self.hosts(job) == nodes)
        self.check("protected again", all(PROTECTION in one["metadata"]["annotations"] for one in self.nodes()))
        self.end([job])
        self.expect("the autoscaler removes the nodes", lambda: not self.nodes())
        self.stop_controller()
        self.deploy("first", 1, {GPU: "8"})
        self.expect("the group grows again for an ordinary pod", lambda: self.hosts("first"))

    def ordinary_pods(self) -> None:
        self.begin_with_one_node()
        self.deploy("model", 1, {GPU: "8"})
        self.keep("an ordinary pod is left to the autoscaler",
                  lambda: len(self.nodes()) <= 2 and not self.plane.call("GET", REQUESTS)["items"])
        self.expect("it runs", lambda: self.hosts("model"))
        self.undeploy("model")

    def independent_pods(self) -> None:
        self.begin_with_one_node()
        self.deploy("many", 5, {GPU: "8"}, gated=True)
        self.expect("three of five pods run, which fills the group", lambda: len(self.hosts("many")) == 3)
        self.undeploy("many")
