#!/usr/bin/env python3
"""Runs `berth controller` on fake-apiserver with machines from moto, which register as nodes that have less to offer than the catalogue says and
run a DaemonSet's pod. Checks that each pod gets its one machine, or says why it does not run. Needs boto3, which comes with moto.

aws_controller.py ENDPOINT FIXTURE BIN
"""
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request

import boto3

ENDPOINT, FIXTURE, BINARIES = sys.argv[1], json.loads(pathlib.Path(sys.argv[2]).read_text()), pathlib.Path(sys.argv[3])
KEYS = FIXTURE["users"]["berth"]
ZONE = f"{FIXTURE['region']}a"
PODS = "/api/v1/namespaces/default/pods"
# What a g6.xlarge and a g6.2xlarge leave for pods, in MiB: less than Berth assumes before it has seen one.
MEMORY = {"g6.xlarge": 13_000, "g6.2xlarge": 27_000}
AGENT = {"cpu": "250m", "memory": "1Gi"}
# Seconds until something that should happen has not.
PATIENCE = 90
# Seconds in which no further machine may come; an empty one is deleted after 5.
QUIET = 25

CONFIGURATION = f"""
apiVersion: berth.dev/v1alpha1
kind: BerthConfiguration
aws: {{clusterName: e2e, region: {FIXTURE['region']}}}
capacity: {{emptyDelaySeconds: 5}}
pools:
- name: gpus
  instanceTypes: [g6.xlarge, g6.2xlarge]
  zones: [{ZONE}]
  capacityTypes: [on-demand]
  maxNodes: 6
  provider: {{ec2Fleet: {{launchTemplateID: {FIXTURE['launchTemplateID']}, subnets: {{{ZONE}: {FIXTURE['subnets'][ZONE]}}}}}}}
"""


class Cluster:
    """The API server, and what kubelets and the DaemonSet controller do for machines that moto runs."""

    def __init__(self, address):
        self.address = address
        self.machines = boto3.client(
            "ec2", region_name=FIXTURE["region"], endpoint_url=ENDPOINT, aws_access_key_id=KEYS["accessKeyID"],
            aws_secret_access_key=KEYS["secretAccessKey"])
        self.nodes = set()

    def call(self, method, path, body=None):
        request = urllib.request.Request(self.address + path, method=method, data=body and json.dumps(body).encode())
        request.add_header("Content-Type", "application/json")
        with urllib.request.urlopen(request, timeout=10) as answer:
            return json.load(answer)

    def bought(self):
        """Every machine that was ever launched for this cluster."""
        found = self.machines.describe_instances(Filters=[{"Name": "tag:berth.dev/cluster", "Values": ["e2e"]}])
        return [machine for reservation in found["Reservations"] for machine in reservation["Instances"]]

    def follow(self):
        """Brings nodes in line with machines."""
        for machine in self.bought():
            name, is_there = machine["InstanceId"], machine["State"]["Name"] == "running"
            if is_there and name not in self.nodes:
                self.join(name, machine["InstanceType"])
            elif not is_there and name in self.nodes:
                for pod in self.call("GET", PODS)["items"]:
                    if pod["spec"].get("nodeName") == name:
                        self.call("DELETE", f"{PODS}/{pod['metadata']['name']}?gracePeriodSeconds=0")
                self.call("DELETE", f"/api/v1/nodes/{name}")
                self.nodes.discard(name)

    def join(self, name, kind):
        self.nodes.add(name)
        cores = {"g6.xlarge": "3920m", "g6.2xlarge": "7910m"}[kind]
        amounts = {"cpu": cores, "memory": f"{MEMORY[kind]}Mi", "pods": "58", "nvidia.com/gpu": "1"}
        labels = {
            "kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64",
            "node.kubernetes.io/instance-type": kind, "topology.kubernetes.io/zone": ZONE,
        }
        self.call("POST", "/api/v1/nodes", {
            "metadata": {"name": name, "labels": labels}, "spec": {"providerID": f"aws:///{ZONE}/{name}"},
            "status": {"allocatable": amounts, "capacity": amounts, "conditions": [{"type": "Ready", "status": "True"}]},
        })
        self.call("POST", PODS, pod(f"agent-{name}", "DaemonSet", AGENT, spec={"nodeName": name}))

    def wait(self, what, is_so, seconds=PATIENCE):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.follow()
            value = is_so()
            if value:
                print(f"e2e: {what}", flush=True)
                return value
            time.sleep(0.3)
        sys.exit(f"e2e: did not happen within {seconds} s: {what}; machines: {self.kinds()}")

    def kinds(self):
        return sorted(machine["InstanceType"] for machine in self.bought())

    def pod(self, name):
        return self.call("GET", f"{PODS}/{name}")

    def reason(self, name):
        conditions = self.pod(name).get("status", {}).get("conditions", [])
        return next((c["message"] for c in conditions if c["type"] == "berth.dev/Placed"), "")


def pod(name, owner, requests, spec=None):
    resources = {"requests": requests, "limits": {k: v for k, v in requests.items() if "/" in k}}
    return {
        "metadata": {
            "name": name,
            "ownerReferences": [{"apiVersion": "apps/v1", "kind": owner, "name": "work", "uid": "work", "controller": True}],
        },
        "spec": {"containers": [{"name": "main", "image": "none", "resources": resources}], **(spec or {})},
    }


def story(cluster):
    template = {"metadata": {"labels": {"app": "agent"}}, "spec": pod("", "", AGENT)["spec"]}
    cluster.call("POST", "/apis/apps/v1/namespaces/default/daemonsets", {
        "metadata": {"name": "agent"}, "spec": {"selector": {"matchLabels": {"app": "agent"}}, "template": template}})

    def train(name, mebibytes):
        requests = {"cpu": "1", "memory": f"{mebibytes}Mi", "nvidia.com/gpu": "1"}
        cluster.call("POST", PODS, pod(name, "Job", requests, spec={"schedulerName": "berth"}))

    # Beside the agent it would fit on the larger type by the catalogue; real machines have less.
    train("too-large", 27_500)
    cluster.wait("a pod that real machines are too small for says so", lambda: "No node is bought" in cluster.reason("too-large"))
    end = time.monotonic() + QUIET
    while time.monotonic() < end:
        cluster.follow()
        assert cluster.kinds() == ["g6.2xlarge"], f"machines in vain: {cluster.kinds()}"
        time.sleep(0.5)
    print(f"e2e: one machine was bought for it: {cluster.reason('too-large')}", flush=True)
    # By the catalogue it fits on the smaller type, but not beside the agent.
    train("beside", 13_200)
    cluster.wait("a pod that fills the smaller type runs on the larger", lambda: cluster.pod("beside")["spec"].get("nodeName"))
    assert cluster.kinds() == ["g6.2xlarge"] * 2, cluster.kinds()


def main():
    with tempfile.TemporaryDirectory(prefix="berth-e2e-aws-") as name:
        folder = pathlib.Path(name)
        configuration, kubeconfig, log = folder / "berth.yaml", folder / "kubeconfig", folder / "controller.log"
        configuration.write_text(CONFIGURATION)
        environment = {
            **os.environ, "HOME": name, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_ACCESS_KEY_ID": KEYS["accessKeyID"], "AWS_SECRET_ACCESS_KEY": KEYS["secretAccessKey"],
        }
        processes = [subprocess.Popen([BINARIES / "fake-apiserver", "--kubeconfig", kubeconfig], stdout=subprocess.DEVNULL)]
        try:
            while not kubeconfig.exists():
                time.sleep(0.1)
            address = re.search(r"http://[\d.:]+", kubeconfig.read_text()).group()
            cluster = Cluster(address)
            cluster.call("POST", "/api/v1/namespaces", {"metadata": {"name": "berth-system"}})
            with open(log, "w") as output:
                processes.append(subprocess.Popen(
                    [BINARIES / "berth", "controller", "--kubeconfig", kubeconfig, "--config", configuration,
                     "--http-listen", "127.0.0.1:0"], env=environment, stderr=output, stdout=output))
            story(cluster)
        except BaseException:
            print(log.read_text()[-6000:] if log.exists() else "", file=sys.stderr)
            raise
        finally:
            for process in reversed(processes):
                process.terminate()
                process.wait(timeout=60)


main()
