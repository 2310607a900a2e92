"""The files of the archive and of the image: the executable, the libraries that it loads, and their licences.

Both take the libraries of the machine that builds them. The archive starts the executable through its own loader, see
packaging/berth. The image has no shell for that, so it has the same files where the loader looks by default.
"""

import dataclasses
import json
import pathlib
import platform
import re
import shutil
import subprocess
import sys
import urllib.parse
from collections.abc import Iterable
from pathlib import Path

ROOT = pathlib.Path(__file__).resolve().parents[2]
DOCS = Path("/usr/share/doc")
BACKTRACER = "/usr/libexec/berth/swift-backtrace"
# `symbolicate=fast` reads the symbol table; the executable has no debug information. With registers, the log would
# also get the memory that they point to, which may hold a token.
BACKTRACE = f"enable=yes,interactive=no,color=no,symbolicate=fast,registers=none,swift-backtrace={BACKTRACER}"
# The system's modules for name lookup may load these parts of glibc, which must match the bundled libc.
GLIBC_PARTS = ("libdl.so.2", "libpthread.so.0", "libresolv.so.2", "librt.so.1")
# Berth starts credential plugins through it.
ENV = Path("/usr/bin/env")
NOTICE = """\
Berth is under the Apache License 2.0. It comes with the following parts. Each has its licence in the folder of its
name, and its source at the address. Texts that these refer to are in common-licenses.
"""
SHARED_NOTICE = """
The shared libraries, some of them under the LGPL, are separate files that you may replace with your own builds.
"""


@dataclasses.dataclass(frozen=True, order=True)
class Part:
    """Other people's software in a package."""

    name: str
    version: str
    purl: str
    source_url: str
    licences: tuple[Path, ...]


def output(*command: str | Path) -> str:
    return subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE).stdout


def copy(source: Path, target: Path) -> None:
    """Copies the content of a link too: krew refuses an archive with links."""
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(source, target)


def write(target: Path, text: str) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_text(text)


# MARK: Libraries

def linked_files(*programs: Path) -> tuple[Path, list[Path]]:
    """The loader, and all libraries of the programs, by the names under which they are loaded."""
    text = "".join(output(ENV, "-u", "LD_LIBRARY_PATH", "-u", "LD_PRELOAD", "ldd", program) for program in programs)
    if missing := re.findall(r"(\S+) => not found", text):
        sys.exit(f"package: this machine lacks {', '.join(missing)}; run make setup")
    libraries = {Path(path) for path in re.findall(r"=> (/.*) \(0x", text)}
    libc = next(path for path in libraries if path.name == "libc.so.6")
    loader = Path(re.findall(r"(?m)^\s*(/\S+) \(0x", text)[0])
    return loader, sorted(libraries | {libc.with_name(name) for name in GLIBC_PARTS})


def toolchain() -> Path:
    """The folder `usr` of the Swift toolchain."""
    return Path(json.loads(output("swiftc", "-print-target-info"))["paths"]["runtimeResourcePath"]).parent.parent


def backtracer() -> Path:
    return toolchain() / "libexec/swift/linux/swift-backtrace-static"


# MARK: Parts

def debian_package(file: Path) -> str:
    """The package that has installed the file. dpkg may know it under /lib or under /usr/lib."""
    real = str(file.resolve())
    found = subprocess.run(["dpkg-query", "--search", real, real.removeprefix("/usr")], text=True, capture_output=True)
    return found.stdout.split(": ")[0] or sys.exit(
        f"package: {file} is of no Debian package, so its licence is unknown; was the Swift runtime linked statically?")


def debian_part(package: str) -> Part:
    fields = "${Package} ${Version} ${source:Package} ${source:Version}"
    name, version, source, source_version = output("dpkg-query", "--show", "--showformat", fields, package).split()
    system = platform.freedesktop_os_release()
    sources = "launchpad.net/ubuntu/+source" if system["ID"] == "ubuntu" else "snapshot.debian.org/package"
    purl = f"pkg:deb/{system['ID']}/{name}@{urllib.parse.quote(version)}?distro={system['VERSION_CODENAME']}"
    url = f"https://{sources}/{source}/{urllib.parse.quote(source_version)}/"
    return Part(name, version, purl, url, (DOCS / name / "copyright",))


def warn_of_changes(files: list[Path], packages: set[str]) -> None:
    """The notices and the bill of materials describe the packages, not what was done to their files later."""
    report = subprocess.run(["dpkg", "--verify", *packages], text=True, capture_output=True).stdout
    changed = {Path(name).resolve() for name in re.findall(r"(?m)^..5.* (/.*)$", report)}
    for file in sorted(changed & {one.resolve() for one in files}):
        print(f"package: warning: {file} differs from its package; reinstall that before a release", file=sys.stderr)


def embedded_licence(pattern: str) -> Path:
    """Swift's Foundation contains ICU without its notice. Debian's package has it."""
    return min(DOCS.glob(f"{pattern}/copyright"), default=None) or sys.exit(f"package: install {pattern}")


def swift_parts(build: Path) -> list[Part]:
    """What is linked into the executable. `build` is the scratch path of its build."""
    version = re.findall(r"Swift version (\S+)", output("swift", "--version"))[0]
    tag = f"swift-{version}-RELEASE"
    parts = [Part(
        "swift-runtime", version, f"pkg:github/swiftlang/swift@{tag}", f"https://github.com/swiftlang/swift/tree/{tag}",
        (toolchain() / "share/swift/LICENSE.txt", embedded_licence("libicu[0-9]*")))]
    for dependency in json.loads((build / "workspace-state.json").read_text())["object"]["dependencies"]:
        name, place = dependency["packageRef"]["identity"], dependency["packageRef"]["location"]
        version = (dependency["state"].get("checkoutState") or {}).get("version", "unknown")
        licences = sorted((build / "checkouts" / dependency["subpath"]).glob("LICENSE*"))
        if not licences:
            sys.exit(f"package: {build} has no licence of {name}")
        # A copy behind a mirror has no address that anybody else knows.
        owner = re.fullmatch(r"https://(github\.com/[^/]+)/[^/]+", place)
        purl = f"pkg:swift/{owner[1]}/{name}@{version}" if owner else f"pkg:generic/{name}@{version}"
        parts.append(Part(name, version, purl, place if owner else "see Berth's Package.swift", tuple(licences)))
    return parts


def write_notices(usr: Path, parts: Iterable[Part]) -> None:
    folder, parts = usr / "share/doc/berth/licences", sorted(parts)
    text = NOTICE + (SHARED_NOTICE if any(part.purl.startswith("pkg:deb/") for part in parts) else "")
    write(folder / "NOTICE", "\n".join([text, *(f"{one.name} {one.version}  {one.source_url}" for one in parts), ""]))
    for part in parts:
        for licence in part.licences:
            is_embedded = licence.parent.parent == DOCS and licence.parent.name != part.name
            copy(licence, folder / part.name / (f"copyright-{licence.parent.name}" if is_embedded else licence.name))
    shutil.copytree("/usr/share/common-licenses", folder / "common-licenses", dirs_exist_ok=True)


# MARK: Layouts

def lay_out_archive(usr: Path, folder: Path, parts: list[Part]) -> None:
    """`usr` has the files of the Debian package, and `parts` are those in its executable."""
    shutil.copytree(usr, folder, ignore=lambda at, _: ["berth", "kubectl-berth"] if Path(at) == usr / "bin" else [])
    loader, libraries = linked_files(usr / "bin/berth")
    for file in [usr / "bin/berth", *libraries]:
        copy(file, folder / "lib/berth" / file.name)
    copy(loader, folder / "lib/berth/ld.so")
    for name in ("berth", "kubectl-berth"):
        copy(ROOT / "packaging/berth", folder / "bin" / name)
    write_notices(folder, [*parts, *map(debian_part, set(map(debian_package, libraries)))])


def lay_out_programs(executable: Path, root: Path) -> list[Path]:
    """Makes a root file system in which `executable` runs as /usr/bin/berth. Returns the system's files in it."""
    loader, libraries = linked_files(executable, backtracer(), ENV)
    copy(executable, root / "usr/bin/berth")
    (root / "usr/bin/kubectl-berth").symlink_to("berth")
    copy(ENV, root / "usr/bin/env")
    copy(loader, root / loader.relative_to("/"))
    for library in libraries:
        copy(library, root / "usr/lib" / library.name)
    copy(backtracer(), root / BACKTRACER.lstrip("/"))
    output("strip", root / BACKTRACER.lstrip("/"))
    # Not the machine's own bundle, which may have private authorities. An administrator may have deleted others.
    listed = output("dpkg-query", "--listfiles", "ca-certificates").splitlines()
    authorities = sorted(set(map(Path, listed)) & set(Path("/usr/share/ca-certificates").rglob("*.crt")))
    write(root / "etc/ssl/certs/ca-certificates.crt", "".join(one.read_text().rstrip() + "\n" for one in authorities))
    write(root / "etc/passwd", "root:x:0:0::/:/nonexistent\nberth:x:65532:65532::/nonexistent:/nonexistent\n")
    write(root / "etc/group", "root:x:0:\nberth:x:65532:\n")
    write(root / "etc/nsswitch.conf", "hosts: files dns\n")
    for name in ("dev", "proc", "sys", "tmp"):
        (root / name).mkdir()
    (root / "tmp").chmod(0o1777)
    return [ENV, authorities[0], *libraries]


def lay_out_image(usr: Path, root: Path, parts: list[Part]) -> list[Part]:
    """Takes the arguments of `lay_out_archive`. Returns all parts of the image."""
    files = lay_out_programs(usr / "bin/berth", root)
    packages = set(map(debian_package, files))
    warn_of_changes(files, packages)
    shutil.copytree(usr / "share/doc", root / "usr/share/doc")
    # Scanners for vulnerabilities read these, as in a distroless image.
    copy(Path("/etc/os-release"), root / "etc/os-release")
    for package in packages:
        write(root / "var/lib/dpkg/status.d" / package.split(":")[0], output("dpkg-query", "--status", package))
    parts = [*parts, *map(debian_part, packages)]
    write_notices(root / "usr", parts)
    return parts
