"""What package.sh cannot say in shell: the files of the archive and the image, the bill of materials, and the image's archive.

usage: package.py files FOLDER VERSION ARCHITECTURE WORK BUILD     from WORK/root, lays out WORK/berth-VERSION and WORK/image
       package.py image FOLDER VERSION ARCHITECTURE WORK           from WORK/image.tar
"""
import gzip
import hashlib
import io
import json
import os
import pathlib
import re
import sys
import tarfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Scripts/lint"))
import package_files
from package_manual import lay_out_manual

EPOCH = int(os.environ.get("SOURCE_DATE_EPOCH", 0))
CREATED = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(EPOCH))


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
        "documentNamespace": f"https://spdx.org/spdxdocs/berth-{version}", "creationInfo": {"created": CREATED, "creators": ["Tool: Scripts/release/package.sh"]},
        "packages": packages, "relationships": relations}


def write_image(path, version, architecture, layer, settings=None, compression=6, repository=None):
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
            "Env": ["PATH=/usr/bin:/bin", f"SWIFT_BACKTRACE={package_files.BACKTRACE}"], "WorkingDir": "/",
            "Labels": {"org.opencontainers.image.title": "berth", "org.opencontainers.image.version": version,
                       "org.opencontainers.image.revision": os.environ.get("BERTH_COMMIT", "unknown"),
                       "org.opencontainers.image.licenses": "Apache-2.0"}},
        "rootfs": {"type": "layers", "diff_ids": ["sha256:" + hashlib.sha256(plain).hexdigest()]},
        "history": [{"created": CREATED, "created_by": "Scripts/release/package.sh"}]}
    layers = [add(packed.getvalue(), "layer.v1.tar+gzip")]
    manifest = {"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json",
                "config": add(json.dumps(config).encode(), "config.v1+json"), "layers": layers}
    entry = add(json.dumps(manifest).encode(), "manifest.v1+json")
    entry["annotations"] = {"org.opencontainers.image.ref.name": version}
    if repository:  # Without a full name, containerd names the image after the date.
        entry["annotations"]["io.containerd.image.name"] = f"{repository}:{version}"
    files = {f"blobs/sha256/{digest}": data for digest, data in blobs.items()}
    files["index.json"] = json.dumps({"schemaVersion": 2, "manifests": [entry]}).encode()
    files["oci-layout"] = b'{"imageLayoutVersion": "1.0.0"}'
    with tarfile.open(path, "w") as archive:
        for name, data in sorted(files.items()):
            member = tarfile.TarInfo(name)
            member.size, member.mtime, member.mode = len(data), EPOCH, 0o644
            archive.addfile(member, io.BytesIO(data))


def main():
    step, folder, version, architecture, work = sys.argv[1], pathlib.Path(sys.argv[2]), *sys.argv[3:5], pathlib.Path(sys.argv[5])
    if step == "image":
        return write_image(folder / f"berth-{version}-image-{architecture}.tar", version, architecture, work / "image.tar",
                           repository="docker.io/library/berth")
    usr, parts = work / "root/usr", package_files.swift_parts(pathlib.Path(sys.argv[6]))
    package_files.write_notices(usr, parts)
    package_files.lay_out_archive(usr, work / f"berth-{version}", parts)
    # The archive has the manual at its top, as a clone does.
    lay_out_manual(work / f"berth-{version}")
    lay_out_manual(usr / "share/doc/berth")
    parts = package_files.lay_out_image(usr, work / "image", parts)
    bill = bill_of_materials(version, sorted((part.name, part.version, part.purl) for part in parts))
    (folder / f"berth-{version}-{architecture}.spdx.json").write_text(json.dumps(bill, indent=1) + "\n")


if __name__ == "__main__":
    main()
