"""Runs plays in one cluster, and prints a line for each. isolation.py starts this in the cluster's namespaces.

usage: plays.py FOLDER SEED PLAY...
"""

import pathlib
import sys
import time
from collections.abc import Callable

import binding_plays
import check_play
import idle_plays
import memory_plays
import numa_plays
import refusal_plays
import release_play
import rollout_play
import service_play
import switch_play
import training_play
from cluster import Cluster, Failure
from real_plane import Refused
from scene import Scene, describe

PLAYS: dict[str, Callable[[Scene], None]] = {
    "refusal-deployment": refusal_plays.deployment,
    "refusal-gang": refusal_plays.gang,
    "refusal-faulty-node": refusal_plays.faulty_node,
    "refusal-numa": refusal_plays.unknown_numa_policy,
    "numa-single": numa_plays.single_numa_node,
    "numa-restricted": numa_plays.restricted,
    "memory-holes": memory_plays.holes,
    "memory-ties": memory_plays.ties,
    "memory-random": memory_plays.random_starts_and_ends,
    "idle-report": idle_plays.report,
    "idle-timeout": idle_plays.timeout,
    "binding-policy": binding_plays.policy,
    "binding-copied-pin": binding_plays.copied_pin,
    "training": training_play.interruption,
    "service": service_play.move_for_gang,
    "check": check_play.broken_set_ups,
    "switch": switch_play.observe_then_place,
    "rollout": rollout_play.no_pod_passes,
    "release": release_play.from_the_registry,
}
SHOWN_POD_COUNT = 8


def save_controller_log(cluster: Cluster, name: str) -> None:
    for pod in cluster.controller_pods():
        if pod["status"]["phase"] == "Running":
            with open(cluster.folder / f"berth-after-{name}.log", "a") as log:
                log.write(cluster.controller_log(pod))


def passes(cluster: Cluster, name: str, seed: int) -> bool:
    start, scene, problems = time.monotonic(), Scene(cluster, seed), []
    try:
        cluster.install_berth()
        PLAYS[name](scene)
    except (Failure, Refused) as failure:
        problems = [*str(failure).splitlines(), *map(describe, scene.pods()[-SHOWN_POD_COUNT:])]
    verdict = "FAILED" if problems else "ok"
    print(f"{verdict:6} {name:20} {time.monotonic() - start:3.0f} s  {'; '.join(scene.figures)}",
          *problems, sep="\n         ", flush=True)
    scene.clear()
    save_controller_log(cluster, name)
    return not problems


def main() -> int:
    folder, seed, *names = sys.argv[1:]
    start = time.monotonic()
    try:
        cluster = Cluster(pathlib.Path(folder))
        cluster.install_berth()
        print(f"e2e: the cluster and Berth run after {time.monotonic() - start:.0f} s; seed {seed}", flush=True)
        passed_count = sum(passes(cluster, name, int(seed)) for name in names)
    except Failure as failure:
        sys.exit(f"e2e: {failure}")
    print(f"e2e: {passed_count} of {len(names)} plays passed in {time.monotonic() - start:.0f} s")
    return 0 if passed_count == len(names) else 1


if __name__ == "__main__":
    sys.exit(main())
