"""A gang's nodes bought from Karpenter: the fake API server simulates it, and each node is a NodeClaim.

Played by run.py. Prices are made up; what happens is the product's own doing.
"""
import capacity_acts
from capacity_acts import GROUPS, PODS, say

CLAIMS = "/apis/karpenter.sh/v1/nodeclaims"
CLASSES = "/apis/karpenter.k8s.aws/v1/ec2nodeclasses"

CONFIGURATION = """\
apiVersion: berth.dev/v1alpha1
kind: BerthConfiguration
pools:
- name: trainers
  instanceTypes: [p5.48xlarge]
  zones: [north, south]
  capacityTypes: [spot]
  maxNodes: 8
  prices:
  - {instanceType: p5.48xlarge, capacityType: spot, zone: north, usdPerHour: 20}
  - {instanceType: p5.48xlarge, capacityType: spot, zone: south, usdPerHour: 22}
  provider:
    nodeClaims:
      nodeClass: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: gpus}
capacity: {emptyDelaySeconds: 2}
"""


def node_class(capacity):
    """What the simulated Karpenter's machines offer, and how many each zone has."""
    annotations = {
        "fake-apiserver.berth.dev/allocatable": "cpu=192,memory=1900Gi,pods=110,nvidia.com/gpu=8",
        "fake-apiserver.berth.dev/capacity": capacity,
    }
    return {
        "apiVersion": "karpenter.k8s.aws/v1", "kind": "EC2NodeClass",
        "metadata": {"name": "gpus", "annotations": annotations},
    }


def play(stage_type, binaries, folder):
    folder.mkdir()
    configuration = folder / "berth.yaml"
    configuration.write_text(CONFIGURATION)
    stage = stage_type(binaries, folder, "--karpenter", configuration=configuration)
    claims = lambda: stage.call("GET", CLAIMS)["items"]
    try:
        say("--- the same on EKS: nodes bought from Karpenter, a NodeClaim each ---\n")
        stage.call("POST", CLASSES, node_class("north=1,south=4"))
        stage.call("POST", GROUPS, {
            "apiVersion": "scheduling.x-k8s.io/v1alpha1", "kind": "PodGroup", "metadata": {"name": "llm"},
            "spec": {"minMember": 2},
        })
        for rank in range(2):
            stage.call("POST", PODS, capacity_acts.trainer(rank))
        refused = stage.wait_for("north has one machine only", lambda: next((
            r for r in stage.records()
            if r.get("message") == "launch" and r.get("result") == "refused_noCapacity"), None), seconds=60)
        say(f"A gang of two needs two nodes. North has one: no half gang is kept.\n    {refused['problem']}")
        acts = capacity_acts.Play(stage)
        stage.wait_for("the gang runs", lambda: acts.runs_on(0) and acts.runs_on(1), seconds=60)
        stage.wait_for("only south's claims are left", lambda: len(claims()) == 2)
        say("South has both:")
        for claim in claims():
            say(f"    NodeClaim {claim['metadata']['name']} -> {claim['status']['nodeName']}")
        for rank in range(2):
            stage.call("DELETE", f"{PODS}/llm-{rank}")
        stage.wait_for("the claims are deleted", lambda: not claims(), seconds=60)
        say("The training is done, and both claims are deleted.\n")
    finally:
        stage.stop()
