#!/usr/bin/env bash
# The controller's page in a real browser, on a fake cluster. Chromium is the Debian package's.
# Usage: page.sh BIN [FOLDER], the folder with the built `berth` and `fake-apiserver`; FOLDER gets screenshots
set -euo pipefail
cd "$(dirname "$0")/../.."
if ! command -v chromium >/dev/null; then
    as_root=(); [ "$(id -u)" -eq 0 ] || as_root=(sudo)
    install() { "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends chromium >/dev/null; }
    install || { "${as_root[@]}" apt-get update && install; }
fi
exec timeout 240 python3 e2e/fake/page.py "$@"
