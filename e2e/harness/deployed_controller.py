"""`berth controller` as it is deployed, on a real control plane: by manifests/base."""

import json
import subprocess
import urllib.request

from real_plane import wait_for

NAMESPACE, ACCOUNT = "berth-system", "berth"
PATIENCE = 60


def step(text):
    print(f"e2e: {text}", flush=True)


class Controller:
    """`berth controller` with the token, arguments and configuration that manifests/base gives it."""

    def __init__(self, plane, folder, binaries, kubectl):
        self.plane, self.folder, self.binaries, self.kubectl = plane, folder, binaries, kubectl
        self.log = open(folder / "controller.log", "a")
        self.apply("manifests/base")
        deployment = plane.call("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/{ACCOUNT}")
        name = deployment["spec"]["template"]["spec"]["volumes"][0]["configMap"]["name"]
        self.configuration_path = f"/api/v1/namespaces/{NAMESPACE}/configmaps/{name}"
        configuration = plane.call("GET", self.configuration_path)
        (folder / "berth.yaml").write_text(configuration["data"]["berth.yaml"])
        places = {"/etc/berth/berth.yaml": str(folder / "berth.yaml"), ":8080": "127.0.0.1:0"}
        self.arguments = []
        for argument in deployment["spec"]["template"]["spec"]["containers"][0]["args"]:
            name, equal, value = argument.partition("=")
            self.arguments.append(name + equal + places.get(value, value))
        self.own = self.kubeconfig(ACCOUNT)

    def apply(self, folder):
        """All but the pods: the programs run here and not on a simulated node."""
        manifests = subprocess.run([self.kubectl, "kustomize", folder], check=True, text=True, capture_output=True).stdout
        command = [self.kubectl, "--kubeconfig", self.plane.kubeconfig, "apply", "-f", "-"]
        subprocess.run(
            command, input=manifests.replace("replicas: 2", "replicas: 0"), text=True, check=True,
            stdout=subprocess.DEVNULL)

    def kubeconfig(self, account):
        """With the token that the kubelet would mount."""
        path = self.folder / account
        request = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {}}
        accounts = f"/api/v1/namespaces/{NAMESPACE}/serviceaccounts"
        self.plane.write_kubeconfig(
            path, self.plane.call("POST", f"{accounts}/{account}/token", request)["status"]["token"])
        return path

    def start(self, *arguments):
        ports = self.folder / "ports.json"
        ports.unlink(missing_ok=True)
        self.process = subprocess.Popen(
            [self.binaries / "berth", *self.arguments, "--kubeconfig", self.own, "--lease-namespace", NAMESPACE,
             "--ports-file", ports, *arguments], stderr=self.log)
        self.plane.processes.append(self.process)
        wait_for("the controller is ready", lambda: ports.exists() or self.process.poll() is not None, PATIENCE)
        self.ports = json.loads(ports.read_text())

    def kill(self):
        self.process.kill()
        self.process.wait()

    def page(self, path):
        with urllib.request.urlopen(f"http://127.0.0.1:{self.ports['http']}{path}", timeout=10) as answer:
            return answer.read().decode()
