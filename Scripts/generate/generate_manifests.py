#!/usr/bin/env python3
"""Writes the Kustomize manifests from the chart. Needs helm and PyYAML.

The base is the chart with open pages. A component is what one value adds: its new objects, and patches for the
Deployment and the Service. manifests/README.md lists the parts that the chart lacks, which are written by hand.
"""

import argparse
import difflib
import json
import pathlib
import re
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from typing import Any, NamedTuple

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
CHART = ROOT / "charts" / "berth"
MANIFESTS = ROOT / "manifests"
POLICY_API = "--api-versions=admissionregistration.k8s.io/v1/MutatingAdmissionPolicy"

# Helm's arguments for each component. It gets what the last argument adds to the others.
COMPONENTS: dict[str, list[str]] = {
    "allocate-devices": ["--set=allocateDevices=true"],
    "authorize-pages": ["--set=pageAccess=authorized"],
    "buy-nodes": ["--set=buyNodes=true"],
    "cluster-api": ["--set=clusterAPI=true"],
    "extender": ["--set=extender.enabled=true,extender.tlsSecret=berth-extender-tls"],
    "hold-gangs": [POLICY_API, "--set=holdGangs=true"],
    "kueue": ["--set=holdGangs=true", "--set=kueue=true"],
    "node-claims": ["--set=nodeClaims=true"],
    "pack-gpus": ["--set=packGPUs=true"],
    "pass-budgets": ["--set=passBudgets=true"],
    "provisioning-requests": ["--set=provisioningRequests=true"],
    "service-monitor": ["--set=pageAccess=authorized", "--set=serviceMonitor=true"],
    "suspend-jobs": ["--set=suspendJobs=true"],
}
# The file of a component for each kind. Roles and their bindings are in rbac.yaml.
FILES: dict[str, str] = {
    "AdmissionCheck": "admission-check.yaml",
    "MutatingAdmissionPolicy": "admission-policy.yaml",
    "MutatingAdmissionPolicyBinding": "admission-policy.yaml",
    "MutatingWebhookConfiguration": "webhook.yaml",
    "NetworkPolicy": "network-policy.yaml",
    "ProvisioningRequestConfig": "admission-check.yaml",
}


class Rendered(NamedTuple):
    template: str
    text: str


def render(*arguments: str) -> dict[tuple[str, str], Rendered]:
    """The chart's objects by kind and name, with their comments."""
    command = ["helm", "template", "berth", str(CHART), "--namespace=berth-system", "--kube-version=1.36.0",
               "--no-hooks", "--set=pageAccess=open", "--set=suspendJobs=false", *arguments]
    printed = subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout
    objects: dict[tuple[str, str], Rendered] = {}
    for document in printed.split("---\n# Source: berth/templates/")[1:]:
        template, _, text = document.partition("\n")
        item = yaml.safe_load(text)
        objects[item["kind"], item["metadata"]["name"]] = Rendered(template, text.strip() + "\n")
    return objects


def edited(text: str, *edits: tuple[str, str]) -> str:
    """Replaces the one match of each pattern."""
    for pattern, replacement in edits:
        text, count = re.subn(pattern, replacement, text, flags=re.DOTALL)
        if count != 1:
            sys.exit(f"the chart has {count} matches for {pattern!r} instead of one: adapt {__file__}")
    return text


def deployment(text: str) -> str:
    """The chart's pods carry their configuration. Kustomize mounts a ConfigMap, and sets the image itself."""
    return edited(
        text,
        (r"      annotations:\n.*?(?=      labels:)", ""),
        (r"image: [^\n]*\n *imagePullPolicy: \w+", "image: berth"),
        (r"own-configuration(?=\n *mountPath)", "configuration"),
        (r"own-configuration\n *downwardAPI:.*?fieldRef: [^\n]*",
         "configuration\n          configMap:\n            name: berth"),
    )


def configuration(text: str) -> str:
    """Has the default settings as values.yaml spells them. Helm would sort and reflow them."""
    settings: str = re.findall(r"^configuration:\n((?:  .*\n)+)", (CHART / "values.yaml").read_text(), re.MULTILINE)[0]
    note = "  # See docs/reference/configuration.md; an empty file is a valid one.\n"
    data = f"{note}  berth.yaml: |\n{textwrap.indent(settings, '  ')}"
    return edited(text, (r"\A#[^\n]*\n", ""), (r"  berth\.yaml: .*", data))


def credentials_policy() -> str:
    """The chart adds a rule for AWS to its one policy. The component has it in a second policy."""
    objects = render("--set=buyNodes=true,configuration.aws.clusterName=any")
    return edited(
        objects["NetworkPolicy", "berth"].text,
        (r"\A#[^\n]*\n", ""),
        (r"\n  name: berth\n", "\n  name: berth-buy-nodes\n"),
        (r"\[Ingress, Egress\].*?(?=    # AWS)", "[Egress]\n  egress:\n"),
    )


def with_folded_conditions(text: str) -> str:
    """Helm prints each CEL condition as one quoted line."""
    def folded(match: re.Match[str]) -> str:
        indent = match[1] + "  "
        expression: str = json.loads(match[2]).replace('","', "', '").replace('"', "'")
        lines = textwrap.fill(expression, 140, initial_indent=indent, subsequent_indent=indent,
                              break_long_words=False, break_on_hyphens=False)
        return f"{match[1]}expression: >-\n{lines}"

    return re.sub(r'^( +)expression: (".*")$', folded, text, flags=re.MULTILINE)


def additions(before: Any, after: Any, path: str = "") -> Iterator[tuple[str, Any]]:
    """The paths and values of a JSON patch that turns `before` into `after`, which may only add to it."""
    if isinstance(before, dict) and before.keys() <= after.keys():
        for key, value in after.items():
            yield from additions(before[key], value, f"{path}/{key}") if key in before else [(f"{path}/{key}", value)]
    elif isinstance(before, list) and len(before) <= len(after):
        for index, value in enumerate(after):
            is_old = index < len(before)
            yield from additions(before[index], value, f"{path}/{index}") if is_old else [(f"{path}/-", value)]
    elif before != after:
        sys.exit(f"a component changes {path}, but can only add to the base: adapt {__file__}")


def patch(kind: str, before: str, after: str) -> str:
    """One entry of a component's `patches`. Empty if the object does not change."""
    if kind == "Deployment":
        before, after = deployment(before), deployment(after)
    operations = ""
    for path, value in additions(yaml.safe_load(before), yaml.safe_load(after)):
        # PyYAML ends a lone scalar with a line "...".
        text: str = yaml.safe_dump(value, default_flow_style=True, sort_keys=False, width=1000).splitlines()[0]
        operations += f"      - op: add\n        path: {path}\n        value: {text}\n"
    return operations and f"  - target:\n      kind: {kind}\n      name: berth\n    patch: |-\n{operations}"


def documents() -> Iterator[tuple[pathlib.Path, str]]:
    """Each YAML document with its file."""
    for (kind, _), (template, text) in render().items():
        text = deployment(text) if kind == "Deployment" else configuration(text) if kind == "ConfigMap" else text
        yield MANIFESTS / "base" / ("rbac.yaml" if template == "rights.yaml" else template), text
    for component, arguments in COMPONENTS.items():
        folder = MANIFESTS / "components" / component
        before, after = render(*arguments[:-1]), render(*arguments)
        for (kind, name), (template, text) in after.items():
            if (kind, name) not in before:
                file = template if component == "service-monitor" else FILES.get(kind, "rbac.yaml")
                yield folder / file, with_folded_conditions(text)
        keys = [("Deployment", "berth"), ("Service", "berth")]
        patches = "".join(patch(key[0], before[key].text, after[key].text) for key in keys)
        by_hand = (folder / "kustomization.yaml").read_text().partition("patches:\n")[0]
        yield folder / "kustomization.yaml", by_hand + (patches and f"patches:\n{patches}")
    yield MANIFESTS / "components" / "buy-nodes" / "network-policy.yaml", credentials_policy()


def strays(written: set[pathlib.Path]) -> Iterator[str]:
    """Files that the chart no longer yields, and those that Kustomize would not read."""
    by_hand = {MANIFESTS / "base" / "kustomization.yaml", MANIFESTS / "base" / "namespace.yaml"}
    for file in sorted({*MANIFESTS.glob("base/*.yaml"), *MANIFESTS.glob("components/*/*.yaml")} - by_hand):
        index = file.with_name("kustomization.yaml")
        if file not in written:
            yield f"{file.relative_to(ROOT)} is not from the chart: delete it"
        elif file != index and f" {file.name}\n" not in index.read_text():
            yield f"{index.relative_to(ROOT)} does not list {file.name}"


def main() -> int:
    parser = argparse.ArgumentParser(description="Writes manifests/base and manifests/components from the chart.")
    parser.add_argument("--check", action="store_true", help="only compare")
    arguments = parser.parse_args()
    files: dict[pathlib.Path, list[str]] = {}
    for file, text in documents():
        files.setdefault(file, []).append(text)
    problems: list[str] = []
    for file, texts in files.items():
        name, text = str(file.relative_to(ROOT)), "---\n".join(texts)
        if not arguments.check:
            file.write_text(text)
        elif (found := file.read_text() if file.exists() else "") != text:
            sys.stderr.writelines(
                difflib.unified_diff(found.splitlines(True), text.splitlines(True), name, "expected", n=0)
            )
            problems.append(f"{name} differs: change the chart, and run Scripts/generate/generate_manifests.py")
    problems += strays(set(files))
    for problem in problems:
        print(problem, file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
