"""The checks of e2e/install/package.sh, which starts this as the first process of new namespaces.

usage: package_checks.py DIST FAKE_APISERVER ROOTS KUBECTL
"""

import base64
import copy
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.request
from pathlib import Path
from typing import Any

import yaml

sys.path.append(str(Path(__file__).resolve().parents[2] / "e2e/harness"))
from real_plane import wait_for

DOCS = "share/doc/berth"
EXAMPLE, PLANNED = "examples/eks-p4d.json", "ml/llm-13b: 8 of 8 placed"
# Only the DNS server of this test knows it.
HOST = "api.berth.test"
# A space and a colon, which separates the loader's paths.
PREFIX = "/mnt/my tools:1"
# Fails if Berth hands it the archive's libraries. `getconf` is linked to the root's glibc, if that has one.
PLUGIN = """#!/bin/sh
[ -z "$LD_LIBRARY_PATH$LD_PRELOAD" ] || exit 1
{ getconf GNU_LIBC_VERSION || echo no glibc; } >/mnt/libc 2>/dev/null
cat /mnt/credential.json
"""
failures: list[str] = []


def check(what: str, is_so: object, found: object = "") -> None:
    print(f"e2e: {what}" if is_so else f"e2e: NOT TRUE: {what}\n{str(found)[-2000:]}", flush=True)
    failures.extend([] if is_so else [what])


def run(*command: str | Path, **options: Any) -> None:
    subprocess.run(command, check=True, **options)


class Root:
    """A read-only root file system, in which a user without rights runs programs. `shared` is its /mnt."""

    def __init__(self, files: Path, folder: Path, environment: dict[str, str]) -> None:
        self.path, self.shared, self.environment = folder / "root", folder / "shared", environment
        self.path.mkdir(parents=True)
        self.shared.mkdir()
        self.shared.chmod(0o777)
        (files / "mnt").mkdir(exist_ok=True)
        run("mount", "--bind", "-o", "ro", files, self.path)
        run("mount", "--bind", self.shared, self.path / "mnt")
        run("mount", "--rbind", "/dev", self.path / "dev")
        run("mount", "-t", "proc", "proc", self.path / "proc")
        self.etc = shutil.copytree(files / "etc", folder / "etc", symlinks=True)
        run("mount", "--bind", "-o", "ro", self.etc, self.path / "etc")
        self.configure("resolv.conf", "nameserver 127.0.0.1\n")

    def configure(self, name: str, text: str) -> None:
        (self.etc / name).parent.mkdir(parents=True, exist_ok=True)
        (self.etc / name).unlink(missing_ok=True)
        (self.etc / name).write_text(text)

    def start(self, *command: str, **options: Any) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [shutil.which("chroot") or "chroot", "--userspec=65532:65532", self.path, *command], text=True,
            env=self.environment, **{"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT} | options)

    def output(self, *command: str) -> str:
        return self.start(*command).communicate(timeout=120)[0]


class Checks:
    def __init__(self, dist: Path, server: Path, kubectl: Path, work: Path) -> None:
        self.dist, self.kubectl, self.work = dist, kubectl, work
        run("ip", "link", "set", "lo", "up")
        subprocess.Popen([
            "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--bind-interfaces",
            "--listen-address=127.0.0.1", f"--host-record={HOST},127.0.0.1", "--local=/test/"],
            stderr=subprocess.DEVNULL)
        path = work / "kubeconfig"
        subprocess.Popen([server, "--tls", "--nodes", "2xgpu:8", "--kubelets", "--scheduler", "--kubeconfig", path],
                         stdout=subprocess.DEVNULL)
        self.kubeconfig = wait_for("the server runs", lambda: path.exists() and yaml.safe_load(path.read_text()), 60)
        cluster = self.kubeconfig["clusters"][0]["cluster"]
        cluster |= {"server": cluster["server"].replace("127.0.0.1", HOST), "tls-server-name": "localhost"}

    def file(self, pattern: str) -> Path:
        return max(self.dist.glob(pattern), key=lambda path: path.stat().st_mtime)

    def files(self) -> None:
        run("sha256sum", "--check", "--quiet", "SHA256SUMS", cwd=self.dist)
        run("apt-get", "install", "--simulate", self.file("*.deb"), stdout=subprocess.DEVNULL)
        run("dpkg", "--extract", self.file("*.deb"), self.work / "deb")
        usr = self.work / "deb/usr"
        done = subprocess.run([usr / "bin/berth", "plan", "-f", usr / DOCS / EXAMPLE], text=True,
                              capture_output=True)
        check("the Debian package plans the example", PLANNED in done.stdout, done)
        with tarfile.open(self.file("*-linux-*.tar.gz")) as archive:
            check("the archive has no links, which krew refuses", all(one.isfile() or one.isdir() for one in archive))
            names = {name.partition("/share/doc/berth/licences/")[2] for name in archive.getnames()}
        wanted = {"NOTICE", "libc6/copyright", "libmicrohttpd12/copyright", "common-licenses/LGPL-2.1",
                  "libyaml-0-2/copyright"}
        check("it has the licences", wanted <= names, wanted - names)

    def archive(self, files: Path) -> None:
        name = files.name
        root = Root(files, self.work / name, {"PATH": "/mnt/bin:/usr/bin:/bin", "KUBECONFIG": "/mnt/kubeconfig"})
        root.configure("nsswitch.conf", "hosts: files myhostname dns\n")
        shutil.copy(self.file("*-linux-*.tar.gz"), root.shared / "berth.tar.gz")
        start = time.monotonic()
        text = root.output("sh", "-ec", f"""
            mkdir '{PREFIX}' /mnt/bin
            tar -xzf /mnt/berth.tar.gz -C '{PREFIX}' --strip-components=1
            ln -s '{PREFIX}'/bin/* /mnt/bin/
            berth plan -f '{PREFIX}/{EXAMPLE}'""")
        check(f"{name}: unpacked, and the example planned, in {time.monotonic() - start:.1f} s", PLANNED in text, text)
        text = root.output("sh", "-ec", f"""
            cd '{PREFIX}'
            ls docs/guides/install.md charts/berth/Chart.yaml charts/berth/templates/_pods.tpl
            berth compare examples/made-up-week.json.gz""")
        check(f"{name}: it has the manual, and compares the made-up week", "That saves" in text, text)

        kubeconfig = copy.deepcopy(self.kubeconfig)
        user, cluster = kubeconfig["users"][0]["user"], kubeconfig["clusters"][0]["cluster"]
        version = {"apiVersion": "client.authentication.k8s.io/v1beta1"}
        status = {f"client{part.title()}Data": base64.b64decode(user.pop(f"client-{part}-data")).decode()
                  for part in ("certificate", "key")}
        user["exec"] = version | {"command": "credentials"}
        (root.shared / "credential.json").write_text(json.dumps(version | {"kind": "ExecCredential", "status": status}))
        (root.shared / "bin/credentials").write_text(PLUGIN)
        (root.shared / "bin/credentials").chmod(0o755)
        shutil.copy(self.kubectl, root.shared / "bin/kubectl")
        has_kubectl = "Client Version" in root.output("kubectl", "version", "--client")
        command = ["kubectl", "berth"] if has_kubectl else ["kubectl-berth"]

        def plan() -> str:
            (root.shared / "kubeconfig").write_text(json.dumps(kubeconfig))
            return root.output(*command, "plan")

        text = plan()
        libc = (root.shared / "libc").read_text().strip() if (root.shared / "libc").exists() else "not run"
        check(f"{name}: {' '.join(command)} plans a cluster by DNS name, with TLS and an exec plugin ({libc})",
              "16 allocatable" in text, text)
        authority = base64.b64decode(cluster.pop("certificate-authority-data")).decode()
        bundle = "pki/tls/certs/ca-bundle.crt" if name == "glibc-2.28" else "ssl/certs/ca-certificates.crt"
        root.configure(bundle, Path("/etc/ssl/certs/ca-certificates.crt").read_text())
        check(f"{name}: a server of an unknown authority is refused", "certificate" in (text := plan()), text)
        root.configure(bundle, authority)
        check(f"{name}: it is trusted by /etc/{bundle}", "16 allocatable" in (text := plan()), text)
        shutil.rmtree(root.shared)

    def image(self) -> None:
        layout, files = self.work / "layout", self.work / "image-files"
        layout.mkdir()
        files.mkdir()
        run("tar", "-xf", self.file("*-image-*.tar"), "-C", layout)

        def blob(entry: dict[str, Any]) -> Path:
            return layout / "blobs" / str(entry["digest"]).replace(":", "/")

        manifest = json.loads(blob(json.loads((layout / "index.json").read_text())["manifests"][0]).read_text())
        config = json.loads(blob(manifest["config"]).read_text())["config"]
        check("the image starts Berth without rights",
              (config["User"], config["Entrypoint"]) == ("65532:65532", ["/usr/bin/berth"]), config)
        check("the Dockerfile sets the same variables", all(
            one in Path("Dockerfile").read_text() for one in config["Env"]), config)
        for layer in manifest["layers"]:
            run("tar", "-xf", blob(layer), "-C", files)
        programs = {path.name for path in files.glob("**/*bin/*")}
        check("it has no shell and no package manager", programs == {"berth", "kubectl-berth", "env"}, programs)

        root = Root(files, self.work / "image", dict(one.split("=", 1) for one in config["Env"]))
        text = root.output("berth", "plan", "-f", f"/usr/{DOCS}/{EXAMPLE}")
        check("it plans the example", PLANNED in text, text)
        self.controller(root)
        self.crash(root)

    def controller(self, root: Root) -> None:
        (root.shared / "kubeconfig").write_text(json.dumps(self.kubeconfig))
        process = root.start(
            "berth", "controller", "--kubeconfig=/mnt/kubeconfig", "--lease-namespace=default",
            "--http-listen=127.0.0.1:8080")

        def page() -> str:
            try:
                with urllib.request.build_opener(urllib.request.ProxyHandler({})).open("http://127.0.0.1:8080") as got:
                    return str(got.read().decode())
            except OSError:
                return "ended" if process.poll() is not None else ""

        text = wait_for("the controller has a plan", page, 60)
        process.terminate()
        check("its controller serves the page", "class MapView" in text, process.communicate(timeout=60)[0])

    def crash(self, root: Root) -> None:
        """A trap in Swift raises SIGILL. Here the thread that waits for the input gets it."""
        process = root.start("berth", "plan", "-f", "-", stdin=subprocess.PIPE)
        threads = Path(f"/proc/{process.pid}/task")
        readers = wait_for("berth reads its input", lambda: [
            one for one in threads.iterdir() if "pipe" in (one / "wchan").read_text()], 60)
        os.kill(int(readers[0].name), signal.SIGILL)
        # Unlike a trap, the signal does not recur after the backtrace, so the program goes on to the end of its input.
        text = process.communicate(timeout=120)[0]
        check("a crash leaves a backtrace with the names of Berth's functions",
              "Program crashed" in text and re.search(r"PlanCommand\.run\(\)", text), text)


def main() -> int:
    dist, server, roots, kubectl = map(Path, sys.argv[1:])
    # Its mount ends with the namespace, and takes all others with it.
    work = Path(tempfile.gettempdir()) / "berth-e2e-package"
    work.mkdir(exist_ok=True)
    run("mount", "-t", "tmpfs", "tmpfs", work)
    checks = Checks(dist, server, kubectl, work)
    checks.files()
    for files in sorted(roots.iterdir()):
        checks.archive(files)
    checks.image()
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
