"""Plays Berth's chart on real kubelets with containerd, on this machine. Only the GPUs are made up.

Needs root, Debian 12 on x86-64, cgroup v1, two CPUs, micromamba, iproute2 and openssl. The first run unpacks the other
programs into .build-nodes. The cluster has its own network without a route out, its own mounts and processes, and
cgroups below the caller's. It changes no setting of the machine, and is removed at the end. This is no security
boundary: the nodes run as root on the machine's file system.
"""

import argparse
import contextlib
import os
import pathlib
import platform
import shutil
import signal
import subprocess
import sys
import tempfile

import images
from cgroups import Cgroup
from paths import HERE, ROOT, TOOLS
from plays import PLAYS

SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
# The cluster competes for the CPUs like four processes, not like one.
CPU_SHARES = 4 * 1024


def parse_arguments() -> argparse.Namespace:
    listing = "\n".join(f"  {name:22} {play.__doc__}" for name, play in PLAYS.items())
    parser = argparse.ArgumentParser(
        "run.sh", description=__doc__, epilog=f"plays:\n{listing}", formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("plays", nargs="*", metavar="PLAY", help="a name, or its beginning (default: all)")
    parser.add_argument("--berth", type=pathlib.Path, default=ROOT / ".build/debug/berth", help="the executable")
    parser.add_argument("--dist", type=pathlib.Path, help="the output of `make package`, for the play `release`")
    parser.add_argument("--seed", type=int, default=1, help="the seed of the random plays (default: 1)")
    parser.add_argument("--logs", type=pathlib.Path, help="a folder to which the logs are copied at the end")
    arguments = parser.parse_args()
    for prefix in arguments.plays:
        if not any(name.startswith(prefix) for name in PLAYS):
            parser.error(f"no play begins with {prefix}")
    arguments.plays = [name for name in PLAYS if name.startswith(tuple(arguments.plays or [""]))]
    if "release" in arguments.plays and not arguments.dist:
        if arguments.plays == ["release"]:
            parser.error("the play release needs --dist")
        print("e2e: skipped: the play release needs --dist")
        arguments.plays.remove("release")
    if arguments.dist and not (arguments.dist / "SHA256SUMS").is_file():
        parser.error(f"{arguments.dist} has no packages; `make package` makes them")
    if not (arguments.berth.is_file() and os.access(arguments.berth, os.X_OK)):
        parser.error(f"{arguments.berth} is not an executable; `make debug` builds one")
    return arguments


def check_machine() -> None:
    needs = {
        "root": os.geteuid() == 0,
        "x86-64": platform.machine() == "x86_64",
        "cgroup v1": pathlib.Path("/sys/fs/cgroup/memory").is_dir(),
        "two CPUs": (os.cpu_count() or 0) >= 2,
    } | {name: bool(shutil.which(name)) for name in ("ip", "openssl", "unshare", "setpriv", "apt-get")}
    if missing := [name for name, is_met in needs.items() if not is_met]:
        sys.exit(f"e2e: real nodes need {', '.join(missing)}")


def prepare(needs_torch: bool) -> int:
    command = [HERE / "prepare.sh", TOOLS, *(["torch"] if needs_torch else [])]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, start_new_session=True) as process:
        try:
            return process.wait()
        except SystemExit:
            # The script removes its unfinished work before it exits.
            ignore_signals()
            os.killpg(process.pid, signal.SIGTERM)
            raise


def copy_logs(state: pathlib.Path, folder: pathlib.Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    for log in [*state.glob("*.log"), *state.glob("*.html"), *state.glob("history/*"), *state.glob("*/*.log")]:
        shutil.copy(log, folder / "-".join(log.relative_to(state).parts))


def run_cluster(arguments: argparse.Namespace, state: pathlib.Path, cgroup: Cgroup) -> int:
    """Runs plays.py as the first process of new namespaces. When it ends, the kernel ends all others."""
    environment = {
        "PATH": f"{TOOLS}/bin:/usr/sbin:/usr/bin:/sbin:/bin", "PYTHONPATH": os.environ["PYTHONPATH"],
        "HOME": str(state), "KUBECONFIG": str(state / "kubeconfig"), "SSL_CERT_FILE": str(state / "apiserver.crt")}
    command = cgroup.command(
        "setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--mount", "--pid", "--uts", "--ipc", "--kill-child",
        HERE / "control.sh", sys.executable, "-B", HERE / "plays.py", state, str(arguments.seed), *arguments.plays)
    process = subprocess.Popen(command, env=environment, cwd=state, stdin=subprocess.DEVNULL, start_new_session=True)
    try:
        return process.wait()
    finally:
        process.kill()
        process.wait()


def ignore_signals() -> None:
    for number in SIGNALS:
        signal.signal(number, signal.SIG_IGN)


def main() -> int:
    arguments = parse_arguments()
    check_machine()
    for number in SIGNALS:
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    if code := prepare(needs_torch="training" in arguments.plays):
        return code
    with contextlib.ExitStack() as cleanup:
        state = pathlib.Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="run-", dir=TOOLS)))
        if arguments.logs:
            cleanup.callback(copy_logs, state, arguments.logs)
        cgroup = Cgroup(f"berth-e2e-{state.name}")
        cleanup.callback(cgroup.remove)
        # A second Ctrl-C must not interrupt the cleanup.
        cleanup.callback(ignore_signals)
        cgroup.create(CPU_SHARES)
        # A copy, so that a build during the run changes nothing.
        images.write_berth(state, pathlib.Path(shutil.copy(arguments.berth, state / "berth")))
        images.write(state, images.BUSYBOX)
        if arguments.dist:
            shutil.copytree(arguments.dist, state / "dist")
        return run_cluster(arguments, state, cgroup)


if __name__ == "__main__":
    sys.exit(main())
