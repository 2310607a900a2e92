"""A fake API server and the controller beside it, as processes on 127.0.0.1. The demo and end-to-end tests play on it."""
import json
import socket
import subprocess
import sys
import time
import urllib.request

PODS = "/api/v1/namespaces/default/pods"


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


class Stage:
    """The processes, and calls to them."""

    def __init__(self, binaries, folder, *world, configuration=None, flags=()):
        """`world` are further arguments of fake-apiserver, and `flags` of the controller."""
        folder.mkdir(exist_ok=True)
        self.kubeconfig, ports = folder / "kubeconfig", folder / "ports.json"
        extender = free_port()
        self.audit = folder / "controller.log"
        self.log = open(self.audit, "w")
        self.processes = [
            subprocess.Popen([
                binaries / "fake-apiserver", "--kubeconfig", self.kubeconfig, "--kubelets", "--scheduler", "--coscheduling",
                "--extender", f"http://127.0.0.1:{extender}", *world,
            ], stdout=subprocess.DEVNULL)
        ]
        self.wait_for("the API server", self.kubeconfig.exists)
        self.server = next(line.split('"')[1] for line in self.kubeconfig.read_text().splitlines() if "server:" in line)
        self.processes.append(
            subprocess.Popen([
                binaries / "berth", "controller", "--kubeconfig", self.kubeconfig, "--lease-namespace", "default",
                "--http-listen", "127.0.0.1:0", "--extender-listen", f"127.0.0.1:{extender}", "--ports-file", ports,
                *(["--config", configuration] if configuration else []), *flags,
            ], stderr=self.log))
        self.wait_for("the controller", ports.exists)
        self.pages = f"http://127.0.0.1:{json.loads(ports.read_text())['http']}"

    def wait_for(self, what, is_so, seconds=20):
        """Looks ten times a second; a stage on which nothing happens ends the program."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            value = is_so()
            if value:
                return value
            if any(process.poll() is not None for process in self.processes):
                break
            time.sleep(0.1)
        # A stage that fails to start has no owner yet who would stop it.
        self.stop()
        sys.exit(f"did not happen within {seconds} s: {what}")

    def call(self, method, path, body=None, kind="application/json"):
        request = urllib.request.Request(self.server + path, method=method, data=body and json.dumps(body).encode())
        request.add_header("Content-Type", kind)
        with urllib.request.urlopen(request, timeout=10) as answer:
            return json.load(answer)

    def page(self, path):
        with urllib.request.urlopen(self.pages + path, timeout=10) as answer:
            return answer.read().decode()

    def pods(self):
        return {pod["metadata"]["name"]: pod for pod in self.call("GET", PODS)["items"]}

    def records(self):
        """What the controller has logged, the audit record among it."""
        return [json.loads(line) for line in self.audit.read_text().splitlines() if line.startswith("{")]

    def cards(self, name):
        """The cards that the controller meant when it released a pod, from the audit record."""
        for record in self.records():
            if record.get("action") == "release" and record.get("pod") == name:
                return record["devices"]
        return []

    def stop(self):
        for process in reversed(self.processes):
            process.terminate()
        for process in self.processes:
            try:
                process.wait(timeout=20)
            except subprocess.TimeoutExpired:
                # Left running, it would keep the caller's pipes open for ever.
                for stuck in self.processes:
                    stuck.kill()
                raise
