#!/usr/bin/env python3
"""Writes Sources/Kubernetes/KubernetesAPI/Reading/KnownFields+Table.swift from Kubernetes' own Python client.

    pip download kubernetes --no-deps && Scripts/generate/kubernetes_fields.py kubernetes-*.whl
"""
import datetime
import pathlib
import re
import sys
import zipfile

ROOTS = [
    "V1Pod", "V1PodTemplate", "V1ReplicationController", "V1Deployment", "V1ReplicaSet", "V1StatefulSet",
    "V1DaemonSet", "V1Job", "V1CronJob", "V1PersistentVolumeClaim", "V1PersistentVolume", "V1StorageClass",
    "V1PriorityClass", "V1RuntimeClass", "V1PodDisruptionBudget", "V1ResourceQuota", "V1LimitRange",
    "V1ResourceClaim", "V1ResourceClaimTemplate", "V1DeviceClass", "V2HorizontalPodAutoscaler",
]
# What only a server writes is not checked.
SKIPPED = {"status", "managedFields"}
WIDTH = 112


def fields(source, name):
    """The fields of a model by their names in manifests, each with the model of its value or None."""
    body = source[source.index(f"class {name}(BaseModel)"):]
    found = {}
    for line in body.splitlines()[1:]:
        match = re.match(r"    (\w+): (?!ClassVar)(\S.*?)(?: = (.*))?$", line)
        if line.startswith("    def ") or line.startswith("    @"):
            break
        if not match:
            continue
        alias = re.search(r'serialization_alias="([^"]+)"', match[3] or "")
        key = alias[1] if alias else match[1].rstrip("_")
        kind = None if "Dict[" in match[2] else re.search(r"\b(\w*V\d\w*)\b", match[2])
        found[key] = kind[1] if kind else None
    return found


def short(name):
    return re.sub(r"V\d((alpha|beta)\d)?", "", name, count=1)


def main():
    wheel = pathlib.Path(sys.argv[1])
    archive = zipfile.ZipFile(wheel)
    sources = {}
    for path in archive.namelist():
        if path.startswith("kubernetes/client/models/") and path.endswith(".py"):
            text = archive.read(path).decode()
            for name in re.findall(r"^class (\w+)\(BaseModel\)", text, re.M):
                sources[name] = text
    release = re.search(r"document: release-([\d.]+)", sources["V1Pod"])[1]
    todo, types = list(ROOTS), {}
    while todo:
        name = todo.pop()
        if name in types or name not in sources:
            continue
        types[name] = {key: kind for key, kind in fields(sources[name], name).items() if key not in SKIPPED}
        todo += [kind for kind in types[name].values() if kind]
    lines = []
    for name in sorted(types, key=short):
        words = [short(name) + ":"]
        words += [key + (f"={short(kind)}" if kind in types else "") for key, kind in sorted(types[name].items())]
        line = ""
        for word in words:
            if len(line) + len(word) + 1 > WIDTH:
                lines.append(line + " \\")
                line = " "
            line += (" " if line.strip() else "") + word
        lines.append(line)
    target = pathlib.Path(__file__).resolve().parents[2] / "Sources/Kubernetes/KubernetesAPI/Reading/KnownFields+Table.swift"
    target.write_text(
        f"""extension KnownFields {{
    /// The release of Kubernetes whose fields these are.
    static let release = "{release}"

    /// One type per line: its fields, each with the type of its value if that has fields, too.
    ///
    /// Written by `Scripts/generate/kubernetes_fields.py` on {datetime.date.today()} from {wheel.name.split("-py")[0]},
    /// the client that the Kubernetes project generates from its API (Apache 2.0).
    static let table = \"\"\"
"""
        + "".join(f"        {line}\n" for line in lines)
        + '        """\n}\n')
    print(f"{len(types)} types of Kubernetes {release}")


if __name__ == "__main__":
    main()
