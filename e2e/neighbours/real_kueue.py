"""Kueue on a real control plane, installed from its own manifests. Its program runs here, under its account."""

import base64
import os
import pathlib
import subprocess
from typing import Any

import yaml

from real_plane import RealPlane, Refused, free_ports, program, wait_for

Json = dict[str, Any]
NAMESPACE = "kueue-system"
API = "/apis/kueue.x-k8s.io/v1beta2"
PATIENCE = 180
CONFIGURATION_KEY = "controller_manager_config.yaml"


def condition(of: Json, kind: str) -> Json:
    return next((one for one in of.get("status", {}).get("conditions", []) if one["type"] == kind), {})


def has(of: Json, kind: str) -> bool:
    return condition(of, kind).get("status") == "True"


class Kueue:
    """The plane's Services must be on loopback, because the API server calls Kueue's webhooks there."""

    def __init__(self, plane: RealPlane, executable: pathlib.Path, source: pathlib.Path) -> None:
        self.plane, self.executable, self.folder = plane, executable, plane.folder / "kueue"
        self.process: subprocess.Popen[bytes] | None = None
        self.folder.mkdir()
        kubectl = [program("kubectl"), "--kubeconfig", str(plane.kubeconfig)]
        manifests = subprocess.run(
            [*kubectl, "kustomize", str(source / "config/default")], check=True, text=True, capture_output=True).stdout
        # Nothing serves the API of queue positions here.
        objects = [one for one in manifests.split("\n---\n") if "\nkind: APIService\n" not in one]
        subprocess.run(
            [*kubectl, "create", "-f", "-"], input="\n---\n".join(objects), text=True, check=True,
            stdout=subprocess.DEVNULL)

    def get(self, plural: str, name: str) -> Json:
        found: Json = self.plane.call("GET", f"/api/v1/namespaces/{NAMESPACE}/{plural}/{name}")
        return found

    def start(self, settings: Json) -> None:
        """Starts or replaces Kueue's process, with these additions to the configuration that it ships."""
        if self.process:
            self.process.kill()
            self.process.wait()
        self.config_map = self.get("configmaps", "kueue-manager-config")
        health, = free_ports(1)
        host = self.get("services", "kueue-webhook-service")["spec"]["clusterIP"]
        text = yaml.safe_dump(yaml.safe_load(self.config_map["data"][CONFIGURATION_KEY]) | settings | {
            "namespace": NAMESPACE, "leaderElection": {"leaderElect": False}, "metrics": {"bindAddress": "0"},
            "health": {"healthProbeBindAddress": f"127.0.0.1:{health}"}, "featureGates": {"VisibilityOnDemand": False},
            "webhook": {"host": host, "port": 443, "certDir": str(self.folder)}})
        self.config_map["data"][CONFIGURATION_KEY] = text
        (self.folder / "config.yaml").write_text(text)
        request = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {}}
        account = f"/api/v1/namespaces/{NAMESPACE}/serviceaccounts/kueue-controller-manager/token"
        token = self.plane.call("POST", account, request)["status"]["token"]
        self.plane.write_kubeconfig(self.folder / "account", token)
        with open(self.plane.folder / "kueue.log", "a") as log:
            self.process = subprocess.Popen(
                [self.executable, f"--config={self.folder / 'config.yaml'}"], stderr=log,
                env=os.environ | {"KUBECONFIG": str(self.folder / "account")})
        self.plane.processes.append(self.process)
        # Kueue writes its certificate to a Secret, and waits until the kubelet has mounted it.
        files = wait_for(
            "Kueue has a certificate", lambda: self.get("secrets", "kueue-webhook-server-cert").get("data"), PATIENCE)
        for name, content in files.items():
            (self.folder / name).write_bytes(base64.b64decode(content))
        wait_for("Kueue's webhooks answer", self.answers, PATIENCE)

    def answers(self) -> bool:
        flavor = {"apiVersion": "kueue.x-k8s.io/v1beta2", "kind": "ResourceFlavor", "metadata": {"name": "trial"}}
        try:
            return bool(self.plane.call("POST", f"{API}/resourceflavors?dryRun=All", flavor))
        except Refused:
            return False
