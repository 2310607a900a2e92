#!/usr/bin/env bash
# Interrupts the programs of docs/guides/train-on-spot.md on the CPU, and checks that they resume.
# Installs PyTorch, Lightning and Transformers from PyPI into a folder of its own, which takes about 6 GB.
# Usage: train-on-spot.sh [SCRIPT...]
set -euo pipefail
cd "$(dirname "$0")/../.."
venv=${TMPDIR:-/tmp}/berth-e2e-torch
[ -x "$venv/bin/pip" ] || python3 -m venv "$venv"
"$venv/bin/pip" install --quiet --disable-pip-version-check --no-compile -r examples/train-on-spot/requirements.txt
exec "$venv/bin/python" e2e/manual/train_on_spot.py "$@"
