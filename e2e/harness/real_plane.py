"""A real control plane on loopback: etcd, kube-apiserver, kube-controller-manager and kube-scheduler, without a machine behind any node.

The programs are taken from the folder in KUBERNETES_BIN, or else from PATH. For `e2e/control-plane/control_plane.py` and `Scripts/bench/bench_releases.py`.
"""

import http.client
import json
import os
import pathlib
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time

TOKEN = "administrator"
PROGRAMS = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")

SCHEDULER = """apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
leaderElection: {leaderElect: false}"""


def program(name):
    """The path of one of Kubernetes' programs; None if it is not there."""
    folder = os.environ.get("KUBERNETES_BIN")
    return (folder and shutil.which(name, path=folder)) or shutil.which(name)


def missing_programs(names=PROGRAMS):
    return [name for name in names if not program(name)]


def free_ports(count):
    sockets = [socket.socket() for _ in range(count)]
    for one in sockets:
        one.bind(("127.0.0.1", 0))
    ports = [one.getsockname()[1] for one in sockets]
    for one in sockets:
        one.close()
    return ports


def wait_for(what, is_so, seconds=600):
    end = time.monotonic() + seconds
    while not (value := is_so()):
        if time.monotonic() > end:
            sys.exit(f"did not happen within {seconds} s: {what}")
        time.sleep(0.05)
    return value


class Refused(Exception):
    """An answer of the API server other than success."""

    def __init__(self, method, path, code, message):
        super().__init__(f"{method} {path}: {code} {message}")
        self.code = code


class RealPlane:
    """What is started is ended by `stop`, by its process id."""

    def __init__(self, folder, controllers=True, apiserver_flags=(), manager_flags=()):
        self.folder, self.kubeconfig = pathlib.Path(folder), pathlib.Path(folder) / "kubeconfig"
        self.processes, self.local = [], threading.local()
        self.log = open(self.folder / "control-plane.log", "w")
        key, tokens = self.folder / "key.pem", self.folder / "tokens.csv"
        etcd, peer, self.port = free_ports(3)
        subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)
        tokens.write_text(f"{TOKEN},admin,admin,system:masters\n")
        self.write_kubeconfig(self.kubeconfig, TOKEN)
        client, members = f"http://127.0.0.1:{etcd}", f"http://127.0.0.1:{peer}"
        self.start(
            "etcd", "--data-dir", self.folder / "etcd", "--unsafe-no-fsync", "--listen-client-urls", client,
            "--advertise-client-urls", client, "--listen-peer-urls", members, "--initial-advertise-peer-urls", members,
            "--initial-cluster", f"default={members}")
        self.apiserver_command = [
            "kube-apiserver", "--etcd-servers", client, "--bind-address", "127.0.0.1", "--secure-port", str(self.port),
            "--cert-dir", self.folder / "certificates", "--token-auth-file", tokens, "--authorization-mode", "RBAC",
            "--service-account-issuer", "https://kubernetes.invalid", "--service-account-key-file", key,
            "--service-account-signing-key-file", key, "--service-cluster-ip-range", "10.0.0.0/24",
            "--max-requests-inflight", "2000", *apiserver_flags]
        self.start_apiserver()
        if controllers:
            self.start(
                "kube-controller-manager", "--kubeconfig", self.kubeconfig, "--leader-elect=false", "--bind-address",
                "127.0.0.1", "--secure-port", "0", "--service-account-private-key-file", key, "--kube-api-qps", "500",
                "--kube-api-burst", "1000", *manager_flags)
        wait_for("the namespace has its service account", self.has_account, 60)
        self.scheduler = self.start_scheduler()

    # MARK: Processes

    def start(self, name, *arguments):
        process = subprocess.Popen([program(name), *arguments], stdout=self.log, stderr=self.log)
        self.processes.append(process)
        return process

    def start_apiserver(self):
        self.apiserver = self.start(*self.apiserver_command)
        wait_for("the API server is ready", self.is_ready, 120)

    def restart_apiserver(self):
        self.apiserver.kill()
        self.apiserver.wait()
        self.start_apiserver()

    def start_scheduler(self, kubeconfig=None, configuration=SCHEDULER, is_limited=False):
        """The default scheduler, or another one; without the client's own rate limit of 50 writes a second, unless it `is_limited`."""
        path = self.folder / f"scheduler-{len(self.processes)}.yaml"
        client = {"kubeconfig": str(kubeconfig or self.kubeconfig)}
        if not is_limited:
            client |= {"qps": 5000, "burst": 5000}
        path.write_text(f"{configuration}\nclientConnection: {json.dumps(client)}\n")
        return self.start("kube-scheduler", "--config", path, "--bind-address", "127.0.0.1", "--secure-port", "0")

    def stop(self):
        for process in reversed(self.processes):
            if process.poll() is None:
                # One that was paused would not hear the request to end.
                process.send_signal(signal.SIGCONT)
                process.terminate()
                try:
                    process.wait(timeout=20)
                except subprocess.TimeoutExpired:
                    process.kill()
                    process.wait()

    # MARK: The API

    def write_kubeconfig(self, path, token):
        path.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "real",
            "clusters": [{"name": "real", "cluster": {
                "server": f"https://127.0.0.1:{self.port}", "insecure-skip-tls-verify": True}}],
            "users": [{"name": "real", "user": {"token": token}}],
            "contexts": [{"name": "real", "context": {"cluster": "real", "user": "real"}}],
        }))

    def connect(self, timeout=120):
        return http.client.HTTPSConnection(
            "127.0.0.1", self.port, timeout=timeout, context=ssl._create_unverified_context())

    def call(self, method, path, body=None, kind="application/json"):
        """One call on the connection of this thread."""
        if not hasattr(self.local, "connection"):
            self.local.connection = self.connect()
        headers = {"Content-Type": kind, "Authorization": f"Bearer {TOKEN}"}
        for attempt in (1, 2):
            try:
                self.local.connection.request(method, path, body and json.dumps(body), headers)
                answer = self.local.connection.getresponse()
                text = answer.read()
                break
            except (http.client.HTTPException, OSError):
                self.local.connection = self.connect()
                if attempt == 2:
                    raise
        if answer.status >= 300:
            raise Refused(method, path, answer.status, text.decode()[:500])
        return json.loads(text)

    def is_ready(self):
        try:
            connection = self.connect(timeout=5)
            connection.request("GET", "/readyz", headers={"Authorization": f"Bearer {TOKEN}"})
            return connection.getresponse().status == 200
        except OSError:
            return False

    def finds(self, path):
        try:
            return bool(self.call("GET", path))
        except Refused as refusal:
            if refusal.code == 404:
                return False
            raise

    def has_account(self):
        """Pods are refused until their namespace has one; without its controller it is made here."""
        path = "/api/v1/namespaces/default/serviceaccounts"
        if self.finds(f"{path}/default"):
            return True
        if len(self.processes) == 2 and self.finds("/api/v1/namespaces/default"):
            self.call("POST", path, {"metadata": {"name": "default"}})
        return False

    def watch(self, path, version):
        """(type, object) of each change since `version`, until the server ends the watch."""
        connection = self.connect(timeout=3600)
        connection.request(
            "GET", f"{path}?watch=true&resourceVersion={version}&timeoutSeconds=3000",
            headers={"Authorization": f"Bearer {TOKEN}"})
        for line in connection.getresponse():
            event = json.loads(line)
            yield event["type"], event["object"]


def define(plane: RealPlane, group: str, version: str, kind: str, scope: str, plural: str = "") -> None:
    """Serves a kind without a schema."""
    plural = plural or f"{kind.lower()}s"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    served = {"name": version, "served": True, "storage": True, "schema": schema, "subresources": {"status": {}}}
    plane.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
        "metadata": {"name": f"{plural}.{group}"},
        "spec": {"group": group, "scope": scope, "names": {"plural": plural, "kind": kind}, "versions": [served]}})
    wait_for(f"{plural} are served", lambda: plane.finds(f"/apis/{group}/{version}/{plural}"), 120)
