"""The chart on a real control plane. Its pods are simulated, so their programs run here, under their accounts."""

import http.server
import json
import os
import pathlib
import re
import ssl
import subprocess
import sys
import threading
import urllib.request
from typing import Any

from real_plane import RealPlane, program, wait_for
from simulated_kubelets import MERGE

Json = dict[str, Any]
NAMESPACE = "berth-system"
# The API server calls a webhook at the address of its Service, so these addresses are on loopback.
SERVICE_RANGE = "127.77.0.0/24"
PATIENCE = 120


class LogServer(http.server.ThreadingHTTPServer):
    """The kubelets' port, from which Helm reads the log of a hook through the API server."""

    log = ""

    def __init__(self, plane: RealPlane) -> None:
        server = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.send_response(200)
                self.send_header("Content-Length", str(len(server.log.encode())))
                self.end_headers()
                self.wfile.write(server.log.encode())

            def log_message(self, *_: Any) -> None:
                pass

        super().__init__(("127.0.0.1", 0), Handler)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        certificates = plane.folder / "certificates"
        context.load_cert_chain(certificates / "apiserver.crt", certificates / "apiserver.key")
        self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def node_status(self) -> Json:
        return {
            "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}],
            "daemonEndpoints": {"kubeletEndpoint": {"Port": self.server_port}},
        }


class Release:
    def __init__(self, plane: RealPlane, berth: pathlib.Path) -> None:
        self.plane, self.berth, self.folder = plane, berth, plane.folder
        self.logs = LogServer(plane)
        self.controller: subprocess.Popen[bytes] | None = None
        self.port = 0

    def start_helm(self, *arguments: str) -> subprocess.Popen[str]:
        process = subprocess.Popen(
            [program("helm"), *arguments, "--namespace", NAMESPACE], text=True, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env=os.environ | {"KUBECONFIG": str(self.plane.kubeconfig), "HOME": str(self.folder)})
        self.plane.processes.append(process)
        return process

    @staticmethod
    def output(process: subprocess.Popen[str]) -> str:
        text = process.communicate(timeout=PATIENCE)[0]
        if process.returncode:
            sys.exit(f"e2e: {process.args!r} failed: {text}")
        return text

    def helm(self, *arguments: str) -> str:
        return self.output(self.start_helm(*arguments))

    def install(self, chart: str, values: str) -> None:
        image = "image.repository=registry.invalid/berth,image.tag=first"
        self.helm("install", "berth", chart, "--create-namespace", "--set", f"{image},{values}")

    def upgrade(self, values: str) -> None:
        """Upgrades to this commit's chart, and replaces the controller."""
        self.helm("upgrade", "berth", "charts/berth", "--reuse-values", "--set", values)
        self.stop_controller()
        self.start_controller()

    def command(self, spec: Json) -> list[str]:
        """The command of a pod, with the token that its kubelet would mount."""
        account = spec["serviceAccountName"]
        request = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {}}
        answer = self.plane.call("POST", f"/api/v1/namespaces/{NAMESPACE}/serviceaccounts/{account}/token", request)
        self.plane.write_kubeconfig(self.folder / account, answer["status"]["token"])
        return [str(self.berth), *spec["containers"][0]["args"], f"--kubeconfig={self.folder / account}"]

    def start_controller(self) -> None:
        def get(group: str, plural: str) -> Json:
            found: Json = self.plane.call("GET", f"{group}/namespaces/{NAMESPACE}/{plural}/berth")
            return found

        template = get("/apis/apps/v1", "deployments")["spec"]["template"]
        spec = template["spec"]
        service = get("/api/v1", "services")["spec"]
        (self.folder / "berth.yaml").write_text(template["metadata"]["annotations"]["berth.yaml"])
        # The controller listens where kube-proxy would take the calls of the Service.
        numbers = {port["name"]: str(port["containerPort"]) for port in spec["containers"][0]["ports"]}
        addresses = {numbers[port["targetPort"]]: f"{service['clusterIP']}:{port['port']}"
                     for port in service["ports"] if port["name"] == "webhook"}
        command = [re.sub(r"=:(\d+)$", lambda port: "=" + addresses.get(port[1], "127.0.0.1:0"), argument)
                   .replace("/etc/berth", str(self.folder)) for argument in self.command(spec)]
        ports = self.folder / "ports.json"
        ports.unlink(missing_ok=True)
        with open(self.folder / "controller.log", "a") as log:
            process = subprocess.Popen(
                [*command, f"--lease-namespace={NAMESPACE}", f"--ports-file={ports}"], stderr=log)
        self.controller = process
        self.plane.processes.append(process)
        wait_for("the controller is ready", lambda: ports.exists() or process.poll() is not None, PATIENCE)
        self.port = json.loads(ports.read_text())["http"]

    def stop_controller(self) -> None:
        if self.controller:
            self.controller.terminate()
            self.controller.wait(timeout=PATIENCE)

    def plan(self) -> Json:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/plan", timeout=PATIENCE) as answer:
            document: Json = json.load(answer)
            return document

    def uninstall(self) -> str:
        """Runs `helm uninstall` and its Job, and returns what Helm prints. A controller runs until the end."""
        helm = self.start_helm("uninstall", "berth")
        pods = f"/api/v1/namespaces/{NAMESPACE}/pods"
        running = f"{pods}?labelSelector=job-name%3Dberth-cleanup&fieldSelector=status.phase%3DRunning"
        pod = wait_for("the hook's pod runs", lambda: self.plane.call("GET", running)["items"], PATIENCE)[0]
        done = subprocess.run(self.command(pod["spec"]), text=True, capture_output=True, timeout=PATIENCE)
        if done.returncode:
            sys.exit(f"e2e: the hook failed: {done.stdout}{done.stderr}")
        self.logs.log = done.stdout
        self.plane.call("PATCH", f"{pods}/{pod['metadata']['name']}/status", {"status": {"phase": "Succeeded"}}, MERGE)
        text = self.output(helm)
        self.stop_controller()
        return text
