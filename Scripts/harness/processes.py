"""The controller as a process, and the CPU time and memory of processes on Linux."""
import ctypes
import json
import pathlib
import subprocess
import time
import urllib.request
from collections.abc import Sequence

from real_plane import wait_for

Process = subprocess.Popen[bytes]


def cpu_seconds(processes: Sequence[Process]) -> float:
    """User and system time so far. The ticks in /proc would be too coarse for a few changes."""
    total, clock = 0.0, ctypes.c_int()
    for process in processes:
        if process.poll() is not None or ctypes.CDLL(None).clock_getcpuclockid(process.pid, ctypes.byref(clock)):
            raise SystemExit(f"{process.args!r} has ended")
        total += time.clock_gettime(clock.value)
    return total


def peak_mebibytes(process: Process) -> int:
    """The most resident memory since the process started."""
    status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
    return int(status.partition("VmHWM:")[2].split()[0]) // 1024


def wait_until_quiet(processes: Sequence[Process], cores: float, seconds: float) -> None:
    """Returns once the processes together have used less than `cores` for `seconds`."""
    def is_quiet() -> bool:
        limit, end = cpu_seconds(processes) + cores * seconds, time.monotonic() + seconds
        while time.monotonic() < end and cpu_seconds(processes) < limit:
            time.sleep(0.1)
        return cpu_seconds(processes) < limit
    wait_for("the processes are quiet", is_quiet, 900)


class Controller:
    """`berth controller` with further `flags`. Its files are beside the kubeconfig. The caller ends `process`."""

    def __init__(self, berth: str, kubeconfig: pathlib.Path, *flags: str) -> None:
        self._ports, self._log = kubeconfig.with_name("ports.json"), kubeconfig.with_name("controller.log")
        with self._log.open("w") as log:
            self.process = subprocess.Popen(
                [berth, "controller", "--kubeconfig", kubeconfig, "--lease-namespace", "default",
                 "--http-listen", "127.0.0.1:0", "--ports-file", self._ports, *flags], stdout=log, stderr=log)

    def wait_until_leading(self) -> None:
        def is_leading() -> bool:
            time.sleep(0.2)
            if self.process.poll() is not None:
                raise SystemExit(f"the controller has ended:\n{self._log.read_text()[-2000:]}")
            metrics = self.metrics() if self._ports.exists() else {}
            return metrics.get("berth_leader") == metrics.get("berth_synced") == 1
        wait_for("the controller leads", is_leading)

    def port(self, name: str) -> int:
        """`name` is `http` or `extender`."""
        return int(json.loads(self._ports.read_text())[name])

    def metrics(self) -> dict[str, float]:
        """The value of each series, by its name and labels."""
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port('http')}/metrics", timeout=600) as page:
            series = [line.rsplit(" ", 1) for line in page.read().decode().splitlines() if line.startswith("berth_")]
        return {name: float(value) for name, value in series}
