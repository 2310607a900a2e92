#!/usr/bin/env bash
# Makes bare root file systems in FOLDER, for e2e/install/package.sh. Keeps those that are there. Needs root.
# usage: package-roots.sh FOLDER
set -euo pipefail
setup=$(realpath "$(dirname "$0")/../../Scripts/setup.sh")
mkdir -p "$1"
cd "$1"
"$setup" mmdebstrap debian-archive-keyring busybox-static

# With a module for name lookup that was built for the root's own glibc.
debian() { unshare --mount mmdebstrap --variant=essential --quiet --include=libnss-myhostname "$1" unfinished; }

# No C library at all.
busybox_only() {
    mkdir -p unfinished/{bin,usr/bin,etc,tmp,dev,proc,mnt}
    cp /bin/busybox unfinished/bin/
    chroot unfinished /bin/busybox --install -s /bin
    ln -s /bin/busybox unfinished/usr/bin/env
}

# The glibc of Red Hat Enterprise Linux 8 and its rebuilds, as conda-forge packs it.
old_glibc() {
    micromamba create -q -y -p "$PWD/unfinished-conda" -c conda-forge sysroot_linux-64=2.28
    busybox_only
    cp -a unfinished-conda/x86_64-conda-linux-gnu/sysroot/lib64 unfinished/
    cp unfinished-conda/x86_64-conda-linux-gnu/sysroot/usr/bin/getconf unfinished/usr/bin/
}

root() { # NAME COMMAND...
    [ ! -d "$1" ] || return 0
    echo "e2e: making the root file system $1" >&2
    rm -rf --one-file-system unfinished unfinished-conda
    "${@:2}"
    mv unfinished "$1"
    rm -rf unfinished-conda
}

root debian-12 debian bookworm
root debian-13 debian trixie
root busybox busybox_only
if [ "$(uname -m)" = x86_64 ] && command -v micromamba >/dev/null; then
    root glibc-2.28 old_glibc
else
    echo "e2e: skipped: the root with glibc 2.28 needs x86-64 and micromamba" >&2
fi
