"""What package.sh cannot say in shell: the bill of materials, and the image's archive.

usage: package.py FOLDER VERSION ARCHITECTURE DEB IMAGE.tar     IMAGE.tar may be missing: no image then
"""
import gzip
import hashlib
import io
import json
import os
import pathlib
import re
import subprocess
import sys
import tarfile
import time
import urllib.parse

EPOCH = int(os.environ.get("SOURCE_DATE_EPOCH", 0))
CREATED = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(EPOCH))


def swift_packages():
    """(name, version, package URL) of what is linked into the executable, the Swift runtime among it."""
    state = json.loads(pathlib.Path(".build-package/workspace-state.json").read_text())
    for dependency in state["object"]["dependencies"]:
        version = (dependency["state"].get("checkoutState") or {}).get("version", "unknown")
        name, place = dependency["packageRef"]["identity"], dependency["packageRef"]["location"]
        # A copy behind a mirror has no address that anybody else knows.
        owner = re.fullmatch(r"https://(github\.com/[^/]+)/[^/]+", place)
        yield name, version, f"pkg:swift/{owner[1]}/{name}@{version}" if owner else f"pkg:generic/{name}@{version}"
    text = subprocess.run(["swift", "--version"], check=True, text=True, capture_output=True).stdout
    version = re.search(r"Swift version (\S+)", text)[1]
    yield "swift-runtime", version, f"pkg:github/swiftlang/swift@swift-{version}-RELEASE"


def debian_package(name, version):
    return name, version, f"pkg:deb/debian/{name}@{urllib.parse.quote(version)}?distro=bookworm"


def debian_packages(image):
    """What the image holds."""
    with tarfile.open(image) as root:
        name = next(n for n in ("./var/lib/dpkg/status", "var/lib/dpkg/status") if n in root.getnames())
        status = root.extractfile(name).read().decode()
    for paragraph in status.split("\n\n"):
        fields = dict(line.split(": ", 1) for line in paragraph.splitlines() if ": " in line and line[0] != " ")
        if "Package" in fields and fields["Package"] != "berth":
            yield debian_package(fields["Package"], fields["Version"])


def bill_of_materials(version, parts):
    """SPDX 2.3."""
    packages = [{"SPDXID": "SPDXRef-berth", "name": "berth", "versionInfo": version, "downloadLocation": "NOASSERTION",
                 "filesAnalyzed": False, "licenseConcluded": "Apache-2.0"}]
    relations = [{"spdxElementId": "SPDXRef-DOCUMENT", "relationshipType": "DESCRIBES", "relatedSpdxElement": "SPDXRef-berth"}]
    for name, number, url in parts:
        identity = "SPDXRef-" + re.sub("[^A-Za-z0-9.-]", "-", url.partition("@")[0])
        packages.append({
            "SPDXID": identity, "name": name, "versionInfo": number, "downloadLocation": "NOASSERTION", "filesAnalyzed": False,
            "externalRefs": [{"referenceCategory": "PACKAGE-MANAGER", "referenceType": "purl", "referenceLocator": url}]})
        relations.append({"spdxElementId": "SPDXRef-berth", "relationshipType": "DEPENDS_ON", "relatedSpdxElement": identity})
    return {
        "spdxVersion": "SPDX-2.3", "dataLicense": "CC0-1.0", "SPDXID": "SPDXRef-DOCUMENT", "name": f"berth-{version}",
        "documentNamespace": f"https://spdx.org/spdxdocs/berth-{version}", "creationInfo": {"created": CREATED, "creators": ["Tool: Scripts/package.sh"]},
        "packages": packages, "relationships": relations}


def write_image(path, version, architecture, layer, settings=None, compression=6):
    """An OCI image layout as one archive: `skopeo copy oci-archive:FILE docker://…`, or `podman load`, `ctr images import`.

    The image starts Berth's controller, unless `settings` has another user, entry point and environment.
    """
    blobs = {}

    def add(data, kind):
        digest = hashlib.sha256(data).hexdigest()
        blobs[digest] = data
        return {"mediaType": f"application/vnd.oci.image.{kind}", "digest": f"sha256:{digest}", "size": len(data)}

    plain = layer.read_bytes()
    packed = io.BytesIO()
    with gzip.GzipFile(fileobj=packed, mode="wb", mtime=0, compresslevel=compression) as file:
        file.write(plain)
    config = {
        "architecture": architecture, "os": "linux", "created": CREATED,
        "config": settings or {
            "User": "65532:65532", "Entrypoint": ["/usr/bin/berth"], "Cmd": ["controller", "--http-listen", ":8080"],
            "Env": ["PATH=/usr/bin:/bin"], "WorkingDir": "/",
            "Labels": {"org.opencontainers.image.title": "berth", "org.opencontainers.image.version": version,
                       "org.opencontainers.image.licenses": "Apache-2.0"}},
        "rootfs": {"type": "layers", "diff_ids": ["sha256:" + hashlib.sha256(plain).hexdigest()]},
        "history": [{"created": CREATED, "created_by": "Scripts/package.sh"}]}
    layers = [add(packed.getvalue(), "layer.v1.tar+gzip")]
    manifest = {"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json",
                "config": add(json.dumps(config).encode(), "config.v1+json"), "layers": layers}
    entry = add(json.dumps(manifest).encode(), "manifest.v1+json")
    entry["annotations"] = {"org.opencontainers.image.ref.name": version}
    files = {f"blobs/sha256/{digest}": data for digest, data in blobs.items()}
    files["index.json"] = json.dumps({"schemaVersion": 2, "manifests": [entry]}).encode()
    files["oci-layout"] = b'{"imageLayoutVersion": "1.0.0"}'
    with tarfile.open(path, "w") as archive:
        for name, data in sorted(files.items()):
            member = tarfile.TarInfo(name)
            member.size, member.mtime, member.mode = len(data), EPOCH, 0o644
            archive.addfile(member, io.BytesIO(data))


def main():
    folder, version, architecture, deb, image = pathlib.Path(sys.argv[1]), *sys.argv[2:4], *map(pathlib.Path, sys.argv[4:6])
    parts = list(swift_packages())
    if image.exists():
        parts += debian_packages(image)
        write_image(folder / f"berth-{version}-image-{architecture}.tar", version, architecture, image)
    else:
        depends = subprocess.run(["dpkg-deb", "-f", deb, "Depends"], check=True, text=True, capture_output=True).stdout
        parts += [debian_package(*(part.strip().rstrip(")").replace("(>= ", "").split(" ", 1) + ["0"])[:2]) for part in depends.split(",")]
    bill = bill_of_materials(version, sorted(set(parts)))
    (folder / f"berth-{version}-{architecture}.spdx.json").write_text(json.dumps(bill, indent=1) + "\n")


if __name__ == "__main__":
    main()
