#!/usr/bin/env python3
"""Publishes a release: REGISTRY/berth, an image for each packaged architecture, and REGISTRY/charts/berth, which
pins it. Signs both. The folder of the packages gets that chart, a krew manifest, and signed checksums.

Needs skopeo, helm and cosign 3, and a login to the registry from `cosign login` or `docker login`. With COSIGN_KEY
(a file from `cosign generate-key-pair`, or a KMS address) it signs with that key, and calls no service of Sigstore.
Without it, cosign signs with your OIDC identity, and records that in Sigstore's public log.

Before it builds, it checks that each tool can read from the registry. With --packages it neither builds nor checks.
"""

import argparse
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path
from typing import Any

from release_access import access_problem
from version import ROOT, current

Json = dict[str, Any]
INDEX = "application/vnd.oci.image.index.v1+json"
KREW_MANIFEST, CHECKSUMS = "berth.yaml", "SHA256SUMS"


def run(*command: str | Path) -> str:
    """Returns both outputs, because the versions of Helm differ in which one they use."""
    done = subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode:
        sys.exit(f"release: {' '.join(map(str, command))} failed:\n{done.stdout}")
    return done.stdout


def sha256(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def replace_line(path: Path, pattern: str, line: str) -> None:
    text, count = re.subn(f"(?m)^{pattern}$", line, path.read_text())
    if count != 1:
        sys.exit(f"release: {path.name} has {count} lines like {pattern!r}, not one")
    path.write_text(text)


def cosign(verb: str, *arguments: str | Path) -> None:
    """Shares the terminal, on which cosign may ask for a password or a login."""
    key = os.environ.get("COSIGN_KEY")
    options = ["--key", key, "--use-signing-config=false", "--tlog-upload=false"] if key else []
    if subprocess.run(["cosign", verb, "--yes", *options, *arguments]).returncode:
        sys.exit(f"release: cosign could not sign {arguments[-1]}")


class Release:
    def __init__(self, registry: str, packages: Path, work: Path) -> None:
        self.packages, self.work, self.version = packages, work, current()
        self.image, self.charts = f"{registry}/berth", f"{registry}/charts"
        self.chart_file = packages / f"berth-chart-{self.version}.tgz"
        prefix = f"berth-{self.version}-image-"
        self.images = {path.stem.removeprefix(prefix): path for path in sorted(packages.glob(f"{prefix}*.tar"))}
        self.archives = {name: packages / f"berth-{self.version}-linux-{name}.tar.gz" for name in self.images}
        if not self.images or not all(path.is_file() for path in [self.chart_file, *self.archives.values()]):
            sys.exit(f"release: {packages} lacks an image, an archive or the chart of {self.version}; run make package")

    def push_image(self) -> str:
        """Pushes one index of the images of all architectures, and returns its digest."""
        layout, manifests, commits = self.work / "image", [], set()

        def blob(entry: Json) -> Any:
            return json.loads((layout / "blobs" / entry["digest"].replace(":", "/")).read_text())

        layout.mkdir()
        for path in self.images.values():
            run("tar", "-xf", path, "-C", layout)
            entry = json.loads((layout / "index.json").read_text())["manifests"][0]
            config = blob(blob(entry)["config"])
            commits.add(config["config"]["Labels"].get("org.opencontainers.image.revision", "unknown"))
            manifests.append({key: entry[key] for key in ("mediaType", "digest", "size")}
                             | {"platform": {key: config[key] for key in ("architecture", "os")}})
        if len(commits) > 1:
            sys.exit(f"release: the images in {self.packages} are of different commits: {', '.join(sorted(commits))}")
        index = json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": manifests}).encode()
        digest = hashlib.sha256(index).hexdigest()
        (layout / "blobs/sha256" / digest).write_bytes(index)
        (layout / "index.json").write_text(json.dumps({
            "schemaVersion": 2, "manifests": [{"mediaType": INDEX, "digest": f"sha256:{digest}", "size": len(index)}]}))
        # The policy is about signatures of the source, which is a local folder.
        run("skopeo", "--insecure-policy", "copy", "--all", "--preserve-digests", f"oci:{layout}",
            f"docker://{self.image}:{self.version}")
        return f"sha256:{digest}"

    def push_chart(self, image_digest: str) -> str:
        """Returns its digest. The chart's templates/_pods.tpl and NOTES.txt read the annotations."""
        run("tar", "-xzf", self.chart_file, "-C", self.work)
        chart = self.work / "berth"
        replace_line(chart / "values.yaml", "  repository: .*", f"  repository: {json.dumps(self.image)}")
        annotations = {
            "berth.dev/chart": f"oci://{self.charts}/berth", "berth.dev/image-digest": image_digest,
            "berth.dev/image-architectures": ",".join(self.images)}
        # An earlier run may have left its annotations in the packaged chart.
        metadata = re.sub(r"(?m)^annotations:.*\n(?: .*\n)*", "", (chart / "Chart.yaml").read_text())
        (chart / "Chart.yaml").write_text(f"{metadata}annotations: {json.dumps(annotations)}\n")
        run("helm", "package", chart, "--destination", self.work)
        packed = self.work / f"berth-{self.version}.tgz"
        digests: list[str] = re.findall(r"Digest: (sha256:\w+)", run("helm", "push", packed, f"oci://{self.charts}"))
        shutil.copyfile(packed, self.chart_file)
        return digests[0]

    def write_krew_manifest(self, download_url: str) -> None:
        """As JSON, which is YAML too."""
        top = f"berth-{self.version}"
        platforms = [{
            "selector": {"matchLabels": {"os": "linux", "arch": architecture}},
            "uri": f"{download_url.rstrip('/')}/{path.name}", "sha256": sha256(path), "bin": "bin/kubectl-berth",
            "files": [{"from": f"{top}/*", "to": "."}],
        } for architecture, path in self.archives.items()]
        for path in self.archives.values():
            with tarfile.open(path) as archive:
                if links := [one.name for one in archive if not (one.isfile() or one.isdir())]:
                    sys.exit(f"release: krew would refuse {path.name} for its links: {', '.join(links)}")
        (self.packages / KREW_MANIFEST).write_text(json.dumps({
            "apiVersion": "krew.googlecontainertools.github.com/v1alpha2", "kind": "Plugin",
            "metadata": {"name": "berth"},
            "spec": {
                "version": f"v{self.version}", "shortDescription": "Plan GPU pods and explain why they wait",
                "description": "Shows where Berth would place GPU pods and gangs, and when pending ones will start.",
                "platforms": platforms}}, indent=2) + "\n")

    def write_checksums(self) -> None:
        files = [*sorted(self.packages.glob(f"berth*{self.version}*")), self.packages / KREW_MANIFEST]
        (self.packages / CHECKSUMS).write_text("".join(f"{sha256(path)}  {path.name}\n" for path in files))
        cosign("sign-blob", "--bundle", self.packages / f"{CHECKSUMS}.sigstore.json", self.packages / CHECKSUMS)

    def publish(self, download_url: str) -> None:
        """The chart comes after the image's signature, so that no chart names an unsigned image."""
        self.write_krew_manifest(download_url)
        image_digest = self.push_image()
        cosign("sign", f"{self.image}@{image_digest}")
        chart_digest = self.push_chart(image_digest)
        cosign("sign", f"{self.charts}/berth@{chart_digest}")
        self.write_checksums()
        print(f"image: {self.image}:{self.version}@{image_digest} ({', '.join(self.images)})\n"
              f"chart: oci://{self.charts}/berth --version {self.version} ({chart_digest})\n"
              f"files: {self.packages}; the krew manifest names the archives at {download_url}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("registry", metavar="REGISTRY", help="a host and a path, such as ghcr.io/example")
    parser.add_argument("--packages", type=Path, metavar="DIST",
                        help="publish this output of `make package`, of one or more machines (default: build dist/)")
    parser.add_argument("--download-url", metavar="DOWNLOAD_URL",
                        help="where you will upload the archives, for krew (without it, krew needs --archive)")
    arguments = parser.parse_args()
    # Whatever can be refused is refused before the build, which takes many minutes.
    if not re.fullmatch(r"[a-z0-9.-]+(:\d+)?(/[a-z0-9._-]+)*", registry := arguments.registry.rstrip("/")):
        parser.error(f"REGISTRY must be a host and a path in lower case, such as ghcr.io/example, not {registry!r}")
    if missing := [name for name in ("skopeo", "helm", "cosign") if not shutil.which(name)]:
        sys.exit(f"release: needs {', '.join(missing)}")
    if (key := os.environ.get("COSIGN_KEY")) and "://" not in key and not Path(key).is_file():
        sys.exit(f"release: COSIGN_KEY names no file: {key}")
    if not arguments.packages and (problem := access_problem(registry, current())):
        sys.exit(f"release: {problem}\nNothing was built. If the registry refuses only because the repositories are "
                 "new, run `make package`, and then `make release` with DIST=dist.")
    if not arguments.packages and subprocess.run([ROOT / "Scripts/release/package.sh"]).returncode:
        sys.exit("release: the packages could not be made")
    packages = (arguments.packages or ROOT / "dist").resolve()
    with tempfile.TemporaryDirectory() as work:
        Release(registry, packages, Path(work)).publish(arguments.download_url or packages.as_uri())


if __name__ == "__main__":
    main()
