#!/usr/bin/env bash
# Makes what people install, for this machine's architecture: an archive, a Debian package, the Helm chart, an OCI image, a
# software bill of materials, and checksums. Needs Debian or Ubuntu; no container engine.
# usage: package.sh [--no-image] [--executable FILE] [--scratch-path FOLDER] [--image-root FOLDER] [FOLDER]
#   FOLDER           dist if left out
#   --executable     takes this release build with a static Swift runtime, and builds nothing
#   --scratch-path   the build's folder, which has the licences of the Swift packages; .build if left out
#   --image-root     also writes the image's files into this folder
set -euo pipefail
umask 022
image=yes executable= build= image_root=
while [[ ${1:-} == -* ]]; do
    case $1 in
    --no-image) image=no; shift ;;
    --executable) executable=$(realpath -e "$2"); shift 2 ;;
    --scratch-path) build=$(realpath -m "$2"); shift 2 ;;
    --image-root) image_root=$(realpath -m "$2"); shift 2 ;;
    *) sed -n '2,/^set /s/^# //p' "$0" >&2; exit 64 ;;
    esac
done
cd "$(dirname "$0")/../.."
build=${build:-.build}
out=$(mkdir -p "${1:-dist}" && cd "${1:-dist}" && pwd)
version=$(Scripts/release/version.py)
architecture=$(dpkg --print-architecture)
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct 2>/dev/null || date +%s)
BERTH_COMMIT=${BERTH_COMMIT:-$(git rev-parse --short=8 HEAD 2>/dev/null || echo unknown)}
export SOURCE_DATE_EPOCH BERTH_COMMIT
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

Scripts/setup.sh ca-certificates dpkg-dev

if [ -z "$executable" ]; then
    # The Swift runtime is linked in. What stays dynamic is Debian's: the package declares it, the archive and the image bring it.
    # The flags are those of `make build`, whose objects this build shares.
    BERTH_STATIC_RUNTIME=1 swift build -c release --product berth -debug-info-format none --scratch-path "$build"
    executable=$build/release/berth
fi
root=$work/root
install -D "$executable" "$root/usr/bin/berth"
# The symbol table stays, for backtraces.
strip --strip-debug "$root/usr/bin/berth"
built=$("$root/usr/bin/berth" --version)
[ "${built%% *}" = "$version" ] || { echo "package: $executable is version $built, not $version" >&2; exit 1; }
ln -s berth "$root/usr/bin/kubectl-berth"
install -D packaging/kubectl_complete-berth "$root/usr/bin/kubectl_complete-berth"
mkdir -p "$root"/usr/share/{bash-completion/completions,zsh/vendor-completions,fish/vendor_completions.d,doc/berth}
"$root/usr/bin/berth" --generate-completion-script bash >"$root/usr/share/bash-completion/completions/berth"
"$root/usr/bin/berth" --generate-completion-script zsh >"$root/usr/share/zsh/vendor-completions/_berth"
"$root/usr/bin/berth" --generate-completion-script fish >"$root/usr/share/fish/vendor_completions.d/berth.fish"
cp LICENSE "$root/usr/share/doc/berth/"
python3 -B Scripts/release/package.py files "$out" "$version" "$architecture" "$work" "$build"

# Equal input gives equal bytes: names in order, one owner, the commit's time.
pack() { tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" "$@"; }

mkdir -p "$work/debian"
printf 'Source: berth\n\nPackage: berth\nArchitecture: any\n' >"$work/debian/control"
depends=$(cd "$work" && dpkg-shlibdeps -O "$root/usr/bin/berth" 2>/dev/null | sed 's/^shlibs:Depends=//')
mkdir -p "$root/DEBIAN"
cat >"$root/DEBIAN/control" <<CONTROL
Package: berth
Version: $(sed 's/-/~/' <<<"$version")
Architecture: $architecture
Maintainer: Berth maintainers <noreply@localhost>
Section: admin
Priority: optional
Depends: $depends, ca-certificates
Installed-Size: $(du -sk "$root/usr" | cut -f1)
Description: GPU scheduler and spot autoscaler for Kubernetes
 Plans whole gangs, shares GPUs, buys the nodes that are missing, and says why the rest waits.
CONTROL
dpkg-deb --root-owner-group --build "$root" "$out/berth_${version}_$architecture.deb" >/dev/null
pack -czf "$out/berth-$version-linux-$architecture.tar.gz" -C "$work" "berth-$version"
pack -czf "$out/berth-chart-$version.tgz" -C charts berth

if [ "$image" = yes ]; then
    pack -cf "$work/image.tar" -C "$work/image" .
    python3 -B Scripts/release/package.py image "$out" "$version" "$architecture" "$work"
fi
[ -z "$image_root" ] || cp -aT "$work/image" "$image_root"
(cd "$out" && sha256sum -- *"$version"* >SHA256SUMS)
ls -l "$out"
