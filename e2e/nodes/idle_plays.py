"""A gang holds all 24 GPUs while one member cannot pull its image, and another gang waits for them."""

import time
from collections.abc import Callable

import names
from cluster import Failure, until
from machine import GPUs
from scene import Scene, expect, is_held_back, name_of, objection, template

HOLDER, BACK_OFF = "stuck", "ImagePullBackOff"
# No program listens on this port of the node.
MISSING_IMAGE = "localhost:5000/missing:1"
START_TIMEOUT_SECONDS = 20
# How late Berth may act, and how early it may seem to: the API has times in whole seconds, and the play polls.
LATE_SECONDS, EARLY_SECONDS = 60, 5


def block_gpus(scene: Scene) -> tuple[str, float]:
    """Returns the member without an image, and the time at which it got its node."""
    scene.cluster.add_nodes(GPUs(), GPUs(), GPUs())
    members = {names.POD_GROUP: HOLDER, names.MIN_MEMBER: "3"}
    scene.deployment(f"{HOLDER}-worker", 2, template(8, members))
    scene.deployment(f"{HOLDER}-chief", 1, template(8, members, image=MISSING_IMAGE))
    until("the gang has its nodes", lambda: sum("nodeName" in pod["spec"] for pod in scene.pods(HOLDER)) == 3)
    bound_at, member = time.monotonic(), name_of(scene.pods(f"{HOLDER}-chief")[0])
    scene.gang("next", 2, template(8))
    until("the next gang waits", lambda: any(map(is_held_back, scene.pods("next"))))
    return member, bound_at


def await_words(source: str, read: Callable[[], str], *words: str) -> None:
    """Waits, because the kubelet reports ErrImagePull for some seconds after each attempt."""
    try:
        until(source, lambda: all(word in read() for word in words), LATE_SECONDS)
    except Failure:
        raise Failure(f"{source} does not name {' and '.join(words)}:\n{read()}") from None


def report(scene: Scene) -> None:
    """A member in ImagePullBackOff is named by an event, a condition, a metric, and the waiting gang's reason."""
    member, bound_at = block_gpus(scene)
    condition = until(
        f"condition {names.WORKING} on {member}", lambda: objection(scene.seen[member], names.WORKING),
        names.IDLE_AFTER_SECONDS + LATE_SECONDS)
    seconds = time.monotonic() - bound_at
    scene.figures.append(f"reported {seconds:.0f} s after the binding")
    expect(seconds > names.IDLE_AFTER_SECONDS - EARLY_SECONDS, "the report came too early")
    expect(condition["reason"] == names.IDLE_GPUS, f"the condition has the reason {condition['reason']}")

    await_words("the condition", lambda: objection(scene.seen[member], names.WORKING).get("message", ""),
                member, BACK_OFF)
    scene.await_warning(member, names.IDLE_GPUS)
    await_words("berth explain", lambda: scene.cluster.explain("next"), HOLDER, BACK_OFF)
    count = until(f"{names.IDLE_GPUS_METRIC} is above 0", lambda: scene.cluster.metric(names.IDLE_GPUS_METRIC), 60)
    scene.figures.append(f"{names.IDLE_GPUS_METRIC} {count:.0f}")
    expect(len(scene.running(HOLDER)) == 2 and member not in scene.deleted, "Berth evicted without a start timeout")
    await_words("the waiting pod's reason", lambda: objection(scene.pods("next")[0]).get("message", ""),
                HOLDER, BACK_OFF)


def timeout(scene: Scene) -> None:
    """With a start timeout, that gang is evicted, and the waiting gang starts."""
    scene.cluster.install_berth(f"{names.START_TIMEOUT}={START_TIMEOUT_SECONDS}")
    member, bound_at = block_gpus(scene)
    until("the gang is evicted", lambda: "deletionTimestamp" in scene.seen[member]["metadata"],
          START_TIMEOUT_SECONDS + LATE_SECONDS)
    seconds = time.monotonic() - bound_at
    scene.figures.append(f"timeout {START_TIMEOUT_SECONDS} s, evicted after {seconds:.0f} s")
    expect(seconds > START_TIMEOUT_SECONDS - EARLY_SECONDS, "the eviction came too early")
    scene.figures.append(f"the next gang ran {scene.await_running('next', 2, 2 * LATE_SECONDS):.0f} s later")
