#!/usr/bin/env bash
# `berth controller` beside a real etcd, kube-apiserver, kube-controller-manager and kube-scheduler on loopback, whose nodes are simulated.
# Takes the programs and kubectl from the folder in KUBERNETES_BIN, or else from PATH, and does nothing if one of them is missing.
# Usage: control-plane.sh BIN [PLAY ...], BIN being the folder with the built `berth`
set -euo pipefail
cd "$(dirname "$0")/../.."
PATH=${KUBERNETES_BIN:+$KUBERNETES_BIN:}$PATH
for program in etcd kube-apiserver kube-controller-manager kube-scheduler kubectl; do
    command -v "$program" >/dev/null && continue
    echo "e2e: skipped: $program is neither on PATH nor in KUBERNETES_BIN"
    exit 0
done
bin=$1
shift
exec timeout 1800 python3 e2e/control-plane/control_plane.py "$bin" "$(command -v kubectl)" "$@"
