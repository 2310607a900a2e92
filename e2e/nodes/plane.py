"""The control plane of e2e/harness/real_plane.py, with what real nodes need: an address, a certificate and DNS."""

import base64
import json
import pathlib
import subprocess

from real_plane import TOKEN, RealPlane, Refused

ADDRESS = "10.200.0.1"
# The range of `RealPlane`. Its first address is that of the Service `kubernetes`.
SERVICE_RANGE, API_SERVICE = "10.0.0.0/24", "10.0.0.1"


class Plane(RealPlane):
    def __init__(self, folder: pathlib.Path) -> None:
        # One self-signed certificate is the authority, the API server's own, and its proof to the kubelets.
        self.certificate, key = folder / "apiserver.crt", folder / "apiserver.key"
        subprocess.run(["ip", "address", "add", ADDRESS, "dev", "lo"], check=True)
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=apiserver", "-keyout", key,
             "-out", self.certificate, "-addext", f"subjectAltName=IP:{ADDRESS},IP:{API_SERVICE}"],
            check=True, capture_output=True)
        super().__init__(folder, apiserver_flags=[
            "--bind-address=0.0.0.0", f"--advertise-address={ADDRESS}", f"--tls-cert-file={self.certificate}",
            f"--tls-private-key-file={key}", f"--kubelet-client-certificate={self.certificate}",
            f"--kubelet-client-key={key}", "--kubelet-preferred-address-types=InternalIP"])
        (folder / "Corefile").write_text(
            f".:53 {{\n bind {ADDRESS}\n kubernetes cluster.local {{\n  kubeconfig {self.kubeconfig} real\n }}\n}}\n")
        self.start("coredns", "-conf", folder / "Corefile")

    def start(self, name: str, *arguments: str | pathlib.Path) -> subprocess.Popen[bytes]:
        # By default it would create a folder in /usr.
        flags = ["--flex-volume-plugin-dir=/run/flex"] if name == "kube-controller-manager" else []
        return super().start(name, *arguments, *flags)

    def write_kubeconfig(self, path: pathlib.Path, token: str) -> None:
        """The controller manager passes the authority of this file on to the pods."""
        super().write_kubeconfig(path, token)
        document = json.loads(path.read_text())
        document["clusters"][0]["cluster"] = {
            "server": f"https://{ADDRESS}:{self.port}",
            "certificate-authority-data": base64.b64encode(self.certificate.read_bytes()).decode()}
        path.write_text(json.dumps(document))

    def text(self, path: str) -> str:
        """An answer that is not JSON, such as a log."""
        connection = self.connect()
        connection.request("GET", path, headers={"Authorization": f"Bearer {TOKEN}"})
        answer = connection.getresponse()
        text = answer.read().decode()
        connection.close()
        if answer.status >= 300:
            raise Refused("GET", path, answer.status, text[:500])
        return text
