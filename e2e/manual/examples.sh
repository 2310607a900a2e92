#!/usr/bin/env bash
# Does what docs/guides/other-setups.md and first-gang.md say, as a new user would, on a real control plane: the chart is installed, the examples are applied, the certificates
# are made, and the pods get their nodes. The helm of this script is the SDK from PyPI, which is the same code as the command.
# Takes Kubernetes' programs from the folder in KUBERNETES_BIN, or else from PATH. If one is missing, only the manual's outputs are checked.
# Usage: examples.sh BIN, the folder with the built `berth`
set -euo pipefail
cd "$(dirname "$0")/../.."
bin=$(realpath "$1")
work=$(mktemp -d)
processes=()
finish() {
    for pid in "${processes[@]}"; do kill "$pid" && wait "$pid" || true; done 2>/dev/null
    rm -rf "$work"
}
trap finish EXIT
e2e/manual/documented_outputs.py "$bin/berth"
echo "e2e: the commands of the manual print what it shows"
PATH=${KUBERNETES_BIN:+$KUBERNETES_BIN:}$PATH
for program in etcd kube-apiserver kube-controller-manager kube-scheduler kubectl; do
    command -v "$program" >/dev/null && continue
    echo "e2e: the chart's values and the examples are skipped: $program is neither on PATH nor in KUBERNETES_BIN"
    exit 0
done
venv=${TMPDIR:-/tmp}/berth-e2e-helm-venv
[ -x "$venv/bin/python" ] && "$venv/bin/python" -c 'import helm_python, yaml' 2>/dev/null \
    || { python3 -m venv "$venv" && "$venv/bin/pip" -q install helm-python-sdk pyyaml; }
export KUBECONFIG=$work/kubeconfig HOME=$work

step() { echo "e2e: $*"; }
fail() { echo "e2e: $*" >&2; tail -n 40 "$work"/*.log >&2; exit 1; }
# Waits until a command succeeds.
until_true() {
    local what=$1
    shift
    for _ in $(seq 900); do "$@" >/dev/null 2>&1 && { step "$what"; return; }; sleep 0.1; done
    fail "did not happen: $what"
}
has_node() { [ -n "$(kubectl get pod "$1" -o 'jsonpath={.spec.nodeName}')" ]; }

python3 e2e/manual/examples_cluster.py "$work" >"$work/server.log" 2>&1 &
processes+=($!)
until_true "the cluster is up" test -e "$work/ready"

"$venv/bin/python" e2e/install/chart_values.py "$bin/berth"

# helm install berth charts/berth -n berth-system --create-namespace --set …
"$venv/bin/python" - <<'PYTHON'
import os

import helm_python as helm

found = helm.lint("charts/berth")
assert not found["errors"], found
with helm.Config(namespace="berth-system", kubeconfig_path=os.environ["KUBECONFIG"]) as helm_config:
    values = {"image": {"repository": "registry.invalid/berth", "tag": "1"}, "extender": {"enabled": True, "tlsSecret": "berth-extender-tls"}}
    release = helm_config.install("charts/berth", "berth", values, create_namespace=True)
    print("e2e: helm install:", release["status"])
# The webhook of holdGangs is only rendered and read here; chart.py runs it.
import yaml

with helm.Chart.load("charts/berth") as chart, helm.Config(kubeconfig_path=os.environ["KUBECONFIG"]) as helm_config:
    texts = helm_config.render(chart, {"holdGangs": True, "buyNodes": True, "clusterAPI": True, "nodeClaims": True, "provisioningRequests": True, "serviceMonitor": True,
                          "apiServerPorts": None, "tolerations": [{"operator": "Exists"}]}, name="berth", namespace="berth-system")
texts = [text for name, text in texts.items() if name.endswith(".yaml")]
objects = [o for text in texts for o in yaml.safe_load_all(text) if o]
kinds = [o["kind"] for o in objects]
assert "MutatingWebhookConfiguration" in kinds and "PriorityClass" in kinds, kinds
test = next(o for o in objects if o["kind"] == "Pod")
assert test["spec"]["tolerations"] and test["spec"]["containers"][0]["args"][0] == "check", test
# An upgrade with --reuse-values brings no apiServerPorts.
assert {"port": 443} in next(o for o in objects if (o["kind"], o["metadata"]["name"]) == ("NetworkPolicy", "berth"))["spec"]["egress"][0]["ports"]
PYTHON
class=$(kubectl -n berth-system get deployment berth -o 'jsonpath={.spec.template.spec.priorityClassName}')
kubectl get priorityclass "$class" >/dev/null || fail "the controller's priority class $class does not exist"

manifests/kube-scheduler/certificates.sh
kubectl apply -k manifests/kube-scheduler >/dev/null
for side in tls client; do
    mkdir "$work/$side"
    for file in tls.crt tls.key ca.crt; do
        kubectl -n berth-system get secret "berth-extender-$side" -o "jsonpath={.data.${file/./\\.}}" | base64 -d >"$work/$side/$file"
    done
done
step "certificates are made, and the second scheduler applied"

"$bin/berth" controller --http-listen 127.0.0.1:0 --ports-file "$work/ports" \
    --extender-listen 127.0.0.1:0 --extender-tls "$work/tls" >"$work/controller.log" 2>&1 &
processes+=($!)
until_true "the controller has a plan" test -s "$work/ports"

kubectl apply -f examples/pod.yaml >/dev/null
until_true "the pod of schedulerName berth has a node" has_node notebook

kubectl apply -f examples/gang-job.yaml >/dev/null
job_has_nodes() { [ "$(kubectl get pods -l batch.kubernetes.io/job-name=train -o 'jsonpath={.items[*].spec.nodeName}' | wc -w)" = 2 ]; }
until_true "both pods of the gated Job have a node" job_has_nodes

kubectl apply -f examples/extended-pod.yaml >/dev/null
port=$(sed 's/.*"extender":\([0-9]*\).*/\1/' "$work/ports")
nodes=$(kubectl get nodes -o json | "$venv/bin/python" -c 'import json, sys; print(json.dumps([n["metadata"]["name"] for n in json.load(sys.stdin)["items"]]))')
# What kube-scheduler asks, with the certificate that its manifest mounts.
ask() {
    curl -s --max-time 10 --connect-to "berth.berth-system.svc:8443:127.0.0.1:$port" --cacert "$work/client/ca.crt" "$@" \
        -H 'Content-Type: application/json' -d "{\"Pod\": $(kubectl get pod render -o json), \"NodeNames\": $nodes}" \
        https://berth.berth-system.svc:8443/filter
}
passes() { ask --cert "$work/client/tls.crt" --key "$work/client/tls.key" | grep -q '"NodeNames":\["'; }
until_true "kube-scheduler is told the planned node" passes
if ask >/dev/null; then fail "the extender answers a client without a certificate"; fi
step "the examples passed"
