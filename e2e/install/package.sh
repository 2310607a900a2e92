#!/usr/bin/env bash
# Runs what `make package` made where there is no Swift: the archive in bare roots of several systems, and the image under its
# user, with a read-only root. Needs root. The roots stay in .build-roots. Usage: package.sh DIST FAKE_APISERVER
set -euo pipefail
dist=$(realpath "$1") server=$(realpath "$2")
cd "$(dirname "$0")/../.."
Scripts/setup.sh dnsmasq-base iproute2 python3-yaml
e2e/install/package-roots.sh .build-roots
# shellcheck source=/dev/null
. e2e/harness/kubectl.sh
# Its own network has only loopback, and its mounts and processes end with it.
exec unshare --mount --net --pid --kill-child --mount-proc \
    /usr/bin/python3 -B e2e/install/package_checks.py "$dist" "$server" "$PWD/.build-roots" "${kubectl:?}"
