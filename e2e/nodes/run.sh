#!/usr/bin/env bash
# Berth's chart on real kubelets. `run.sh --help` lists the plays.
set -euo pipefail
e2e=$(cd "$(dirname "$0")/.." && pwd)
PYTHONPATH=$e2e/harness:$e2e/../Scripts/lint:$e2e/../Scripts/release exec python3 -B "$e2e/nodes/isolation.py" "$@"
