#!/usr/bin/env bash
# Checks every manifest and example against Kubernetes' own schemas, and what no schema says: each right is granted once, schedulers may write
# their Leases, priority classes exist and are admitted everywhere, the controller has no fixed user, and Jobs survive evictions.
# If helm is in KUBERNETES_BIN or PATH, also checks that manifests/ is what the chart generates.
# Installs kubernetes-validate and PyYAML from PyPI into a folder of its own.
set -euo pipefail
cd "$(dirname "$0")/../.."
venv=${TMPDIR:-/tmp}/berth-e2e-venv
[ -x "$venv/bin/kubernetes-validate" ] || { python3 -m venv "$venv" && "$venv/bin/pip" -q install kubernetes-validate pyyaml; }
PATH=${KUBERNETES_BIN:+$KUBERNETES_BIN:}$PATH
if command -v helm >/dev/null; then
    "$venv/bin/python" Scripts/generate/generate_manifests.py --check
    echo "the manifests are those of the chart"
else
    echo "no helm: the manifests are not compared with the chart"
fi
"$venv/bin/python" - manifests examples <<'PYTHON'
import pathlib
import sys

import kubernetes_validate
import yaml

NOT_KUBERNETES = {"Kustomization", "Component", "ServiceMonitor", "PyTorchJob", "List", "BerthConfiguration", "KubeSchedulerConfiguration"}
failed = checked = 0
versions = kubernetes_validate.latest_version()
granted = {}
objects = []
for path in sorted(path for folder in sys.argv[1:] for path in pathlib.Path(folder).rglob("*.yaml")):
    for document in yaml.safe_load_all(path.read_text()):
        kind = document.get("kind")
        # A workload for `berth advise` is no Kubernetes object.
        if kind is None or kind in NOT_KUBERNETES:
            continue
        objects.append((path, document))
        try:
            kubernetes_validate.validate(document, versions, strict=True)
            checked += 1
        except kubernetes_validate.SchemaNotFoundError:
            print(f"{path}: {kind} {document['apiVersion']}: no schema in version {versions}, not checked")
        except kubernetes_validate.ValidationError as error:
            failed += 1
            print(f"{path}: {kind}: {'.'.join(map(str, error.path))}: {error.message}")
        for rule in document.get("rules") or [] if kind in ("Role", "ClusterRole") else []:
            for group in rule.get("apiGroups", []):
                for resource in rule["resources"]:
                    for verb in rule["verbs"]:
                        right = (document["metadata"]["name"], group, resource, verb)
                        if right in granted:
                            failed += 1
                            print(f"{path}: {right} is granted twice")
                        granted[right] = True


def fail(path, document, message):
    global failed
    failed += 1
    print(f"{path}: {document['kind']} {document['metadata']['name']}: {message}")


classes = {d["metadata"]["name"] for _, d in objects if d["kind"] == "PriorityClass"}
for path, document in objects:
    template = document.get("spec", {}).get("template", {}).get("spec", {})
    used = template.get("priorityClassName")
    # Berth's own Deployments need a priority class. A user's workload in the examples may have none.
    if document["kind"] == "Deployment" and used not in classes and (used or path.parts[0] == "manifests"):
        fail(path, document, f"priority class {used} is not among the manifests; GKE refuses the system- classes here")
    if document["metadata"]["name"] == "berth" and "runAsUser" in template.get("securityContext", {}):
        fail(path, document, "it has a fixed user, which OpenShift refuses")
    for text in (document.get("data") or {}).values():
        configuration = yaml.safe_load(text) or {}
        if configuration.get("kind") != "KubeSchedulerConfiguration":
            continue
        lease = configuration["leaderElection"]["resourceName"]
        rules = [r for _, d in objects if d["kind"] == "Role" for r in d["rules"] if lease in r.get("resourceNames", [])]
        if not any("leases" in r["resources"] and "update" in r["verbs"] for r in rules):
            fail(path, document, f"no role allows the scheduler to update its Lease {lease}")
    if document["kind"] == "Job":
        rules = document["spec"].get("podFailurePolicy", {}).get("rules", [])
        first = rules[0] if rules else {}
        types = {condition["type"] for condition in first.get("onPodConditions", [])}
        ignores = first.get("action") == "Ignore" and "DisruptionTarget" in types
        if not ignores and not document["spec"].get("backoffLimitPerIndex"):
            fail(path, document, "evictions end it: it has no backoffLimitPerIndex, and does not ignore DisruptionTarget")
print(f"{checked} objects checked against Kubernetes {versions}, {failed} wrong")
sys.exit(1 if failed else 0)
PYTHON
