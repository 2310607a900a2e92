#!/usr/bin/env bash
# Unpacks the programs of the cluster into FOLDER, and makes the root file systems of its images. Installs nothing on the
# machine. Does nothing if FOLDER is complete.
# usage: prepare.sh FOLDER [torch]      torch: also the root file system with PyTorch, which takes some minutes
set -euo pipefail
mkdir -p "$1"/{bin,roots}
cd "$1"
tools=$PWD
trap 'rm -rf --one-file-system "$tools/work.$$"' EXIT
# With this trap, the shell waits for the running command before it cleans up.
trap 'exit 143' TERM
export TMPDIR=$tools/work.$$
mkdir -m 755 "$TMPDIR"

from_conda=(kubernetes-{server,node,client}'=1.34.3' kubernetes-helm coredns cosign skopeo)
from_debian=(etcd-server containerd runc containernetworking-plugins busybox-static mmdebstrap docker-registry
    iptables libip4tc2 libip6tc2 libxtables12 libnetfilter-conntrack3 libnfnetlink0)

unpack_programs() {
    if ! command -v micromamba >/dev/null; then
        echo "e2e: needs micromamba, to get Kubernetes from conda-forge" >&2
        exit 1
    fi
    echo "e2e: unpacking Kubernetes, containerd and Helm into $tools" >&2
    rm -rf conda root
    micromamba create -q -y -p "$tools/conda" -c conda-forge "${from_conda[@]}"
    python3 -m venv --clear venv
    venv/bin/pip install --quiet --disable-pip-version-check grpcio
    (cd "$TMPDIR" && apt-get -qq -o APT::Sandbox::User=root download "${from_debian[@]}")
    for package in "$TMPDIR"/*.deb; do dpkg -x "$package" root; done
    ln -sf "$tools"/conda/bin/{kube*,helm,coredns,cosign,skopeo} "$tools"/root/usr/sbin/runc \
        "$tools"/root/usr/bin/{etcd,containerd,containerd-shim-runc-v2,ctr,docker-registry} bin/
    for name in ip{,6}tables{,-save,-restore}; do ln -sf "$tools/root/usr/sbin/xtables-legacy-multi" "bin/$name"; done

    mkdir -m 755 "$TMPDIR"/busybox{,/bin,/tmp}
    cp root/bin/busybox "$TMPDIR/busybox/bin/"
    for name in $(root/bin/busybox --list | grep -vx busybox); do ln -s busybox "$TMPDIR/busybox/bin/$name"; done
    tar -C "$TMPDIR/busybox" -cf roots/busybox.tar .
}

debian_root() { # NAME PACKAGES
    [ ! -s "roots/$1.tar" ] || return 0
    echo "e2e: making a Debian root file system with $2" >&2
    PATH=$PATH:$tools/root/usr/bin unshare --mount mmdebstrap --variant=essential --quiet --include="$2" \
        --dpkgopt=path-exclude=/usr/{share/{doc,man,locale},lib/libtorch-test}/'*' bookworm "$TMPDIR/$1.tar"
    mv "$TMPDIR/$1.tar" roots/
}

wanted="${from_conda[*]} ${from_debian[*]}"
if [ "$(cat programs.txt 2>/dev/null)" != "$wanted" ]; then
    unpack_programs
    echo "$wanted" >programs.txt
fi
[ "${2:-}" != torch ] || debian_root torch python3-torch
