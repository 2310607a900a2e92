"""`make release` into a registry in the cluster's network, and then the README and the guides with what it pushed."""

import http.client
import json
import os
import pathlib
import re
import signal
import socket
import subprocess
import time

import names
from cluster import Cluster, until
from helm_release import NAMESPACE
from machine import GPUs
from paths import ROOT
from plane import ADDRESS
from scene import Scene, expect, is_held_back, name_of, template

PORT = 5000
REGISTRY = f"{ADDRESS}:{PORT}/gpu-team"


def commands(page: str, heading: str) -> list[str]:
    """The lines of the first shell block below the heading."""
    section = (ROOT / page).read_text().split(f"## {heading}\n")[1]
    return re.findall(r"```sh\n(.*?)```", section, re.S)[0].replace("\\\n", " ").splitlines()


def shell(cluster: Cluster, *lines: str, codes: tuple[int, ...] = (0,)) -> str:
    """Runs the lines in the folder of the release, with its archive's `berth` once that is unpacked."""
    setup = [f"cd '{cluster.folder}/dist'", f"export REGISTRY={REGISTRY} COSIGN_PASSWORD=", "PATH=$PWD/berth/bin:$PATH",
             "CHART=oci://$REGISTRY/charts/berth"]
    return cluster.run("bash", "-ec", "\n".join([*setup, *lines]), codes=codes)


def is_listening(host: str, port: int) -> bool:
    with socket.socket() as connection:
        return connection.connect_ex((host, port)) == 0


def has_page() -> bool:
    connection = http.client.HTTPConnection("localhost", 8080, timeout=30)
    try:
        connection.request("GET", "/")
        return b"class MapView" in connection.getresponse().read()
    except OSError:
        return False


def publish(cluster: Cluster) -> None:
    """The nodes and the tools trust the API server's certificate, so the registry uses it too."""
    folder = cluster.folder
    tls = {"certificate": str(cluster.plane.certificate), "key": str(folder / "apiserver.key")}
    (folder / "registry.yaml").write_text(json.dumps({
        "version": "0.1", "storage": {"filesystem": {"rootdirectory": str(folder / "registry")}},
        "http": {"addr": f"{ADDRESS}:{PORT}", "tls": tls}}))
    cluster.plane.start("docker-registry", "serve", folder / "registry.yaml")
    until("the registry listens", lambda: is_listening(ADDRESS, PORT))
    printed = shell(
        cluster, "cosign generate-key-pair",
        f"COSIGN_KEY=$PWD/cosign.key make -C '{ROOT}' release DIST=$PWD REGISTRY=$REGISTRY")
    version = re.findall(r"--version (\S+)", printed)[0]
    verify = "--key cosign.pub --insecure-ignore-tlog"
    shell(cluster, *(f"cosign verify {verify} $REGISTRY/{name}:{version}" for name in ("berth", "charts/berth")),
          f"cosign verify-blob {verify} --bundle SHA256SUMS.sigstore.json SHA256SUMS", "sha256sum --check SHA256SUMS")


def quick_start(scene: Scene) -> None:
    cluster, lines = scene.cluster, commands("README.md", "Install in a cluster")
    first_plan = next(index for index, line in enumerate(lines) if line.startswith("berth plan")) + 1
    start = time.monotonic()
    # 3: some pods are pending.
    expect("8 of 8 placed" in shell(cluster, *lines[:first_plan], codes=(3,)), "the example is not planned")
    scene.figures.append(f"first plan after {time.monotonic() - start:.1f} s")
    (cluster.folder / "notes.log").write_text(shell(cluster, *lines[first_plan:-1]))
    with subprocess.Popen(["bash", "-c", f"exec {lines[-1]}"], stdout=subprocess.DEVNULL) as forward:
        try:
            until("the page is served", has_page)
        finally:
            forward.terminate()
    scene.figures.append(f"page after {time.monotonic() - start:.1f} s")
    for pod in cluster.controller_pods():
        image = pod["spec"]["containers"][0]["image"]
        expect(image.startswith(f"{REGISTRY}/berth:") and "@sha256:" in image, f"{image} is not the pinned image")
        expect('"values": ["amd64"]' in json.dumps(pod["spec"].get("affinity")), "no architecture is selected")


def crash(cluster: Cluster) -> None:
    """A trap in Swift raises SIGILL. The backtrace must also work as process 1, without capabilities."""
    def process_ids() -> list[int]:
        found = []
        for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
            try:
                found += [int(path.parent.name)] if path.read_text().startswith("/usr/bin/berth\0controller") else []
            except OSError:
                continue
        return found

    os.kill(process_ids()[0], signal.SIGILL)
    until("the log has a backtrace", lambda: any(
        re.search(r"Program crashed.*\[ra\] 0x\w+ \w+ \+ \d+ in ", cluster.controller_log(pod), re.S)
        for pod in cluster.controller_pods()), 60)


def from_the_registry(scene: Scene) -> None:
    """With --dist: make release, the quick start, the switch, a crash, the pause and the uninstall."""
    cluster = scene.cluster
    cluster.add_nodes(GPUs())
    cluster.install_berth("dryRun=true")
    cluster.uninstall_berth()
    publish(cluster)
    quick_start(scene)

    notes = (cluster.folder / "notes.log").read_text()
    earlier = {name_of(pod) for pod in cluster.controller_pods()}
    shell(cluster, re.findall("helm upgrade .*packGPUs=true", notes)[0])
    until("Berth's controller leads", lambda: cluster.is_rolled_out(earlier))
    report = shell(cluster, re.findall("helm test .*", notes)[0])
    expect(report.count(f"gets {names.GATE}") == 1, f"helm test does not report the gate once: {report}")
    scene.pod("placed", template(8, is_gated=False))
    scene.await_running("placed")
    expect(names.PINNED_NODE in scene.seen["placed"]["metadata"].get("annotations", {}), "Berth did not place the pod")
    scene.pod("waits", template(8, is_gated=False))
    until("the second pod waits behind the gate", lambda: is_held_back(scene.seen["waits"]))
    crash(cluster)

    shell(cluster, *commands("docs/guides/upgrade-and-remove.md", "Hand over to kube-scheduler"))
    until("the pause removes the gate", lambda: not scene.seen["waits"]["spec"].get("schedulingGates"), 10)
    shell(cluster, re.findall("helm upgrade .*packGPUs=true", notes)[0],
          f"kubectl -n {NAMESPACE} rollout status deployment/berth")
    start = time.monotonic()
    cluster.uninstall_berth()
    scene.figures.append(f"uninstalled in {time.monotonic() - start:.0f} s")
