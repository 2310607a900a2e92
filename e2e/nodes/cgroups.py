"""Cgroups (v1) below those of this process."""

import pathlib
import shlex
import time

REMOVAL_SECONDS = 120


class Cgroup:
    """A cgroup with one name in every hierarchy."""

    def __init__(self, name: str) -> None:
        self.folders: dict[str, pathlib.Path] = {}
        for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines():
            _, controllers, path = line.split(":", 2)
            if controllers:
                hierarchy = pathlib.Path("/sys/fs/cgroup", controllers.removeprefix("name="))
                self.folders[controllers] = hierarchy / path.lstrip("/") / name

    def create(self, cpu_shares: int = 1024) -> None:
        for folder in self.folders.values():
            folder.mkdir()
            if (folder / "cpu.shares").exists():
                (folder / "cpu.shares").write_text(str(cpu_shares))
            # A new cpuset is empty, and accepts no process.
            for name in ("cpuset.cpus", "cpuset.mems"):
                if (folder / name).exists():
                    (folder / name).write_text((folder.parent / name).read_text())

    def command(self, *words: str | pathlib.Path) -> list[str]:
        """A command that enters the cgroup and then becomes `words`."""
        steps = [f"echo 0 >{shlex.quote(str(folder / 'cgroup.procs'))}" for folder in self.folders.values()]
        return ["sh", "-c", " && ".join([*steps, 'exec "$@"']), "sh", *map(str, words)]

    def remove(self) -> None:
        """Removes it with all below it. The kernel refuses while a process is left, so this waits for their end."""
        end = time.monotonic() + REMOVAL_SECONDS
        for folder in self.folders.values():
            while folder.exists():
                try:
                    for procs in sorted(folder.rglob("cgroup.procs"), key=lambda path: -len(path.parts)):
                        procs.parent.rmdir()
                except OSError:
                    if time.monotonic() > end:
                        raise
                    time.sleep(0.1)
