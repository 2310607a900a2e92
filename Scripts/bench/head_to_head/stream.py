"""What happens when: 56 single Jobs, 3 gangs, 4 Deployments, and 2 spot reclaims. One seed gives one stream."""
import dataclasses
import random
from collections.abc import Iterator

from head_to_head.karpenter import FAMILY, ZONE, ZONES
from head_to_head.workloads import Job, Service
from karpenter_stand_in import CAPACITY_TYPE

END = 520
# The start, the pods, and the seconds.
GANGS = ((30, 2, 90), (170, 3, 80), (340, 2, 110))
# The name, the GPUs of a replica, the family if it needs one, and the replicas over time.
SERVICES = (("chat", 1, None, [2, 5, 8, 4, 2]), ("rank", 1, "g6e", [3, 2, 4, 6, 3]),
            ("large", 4, None, [2, 2, 3, 2, 2]), ("embed", 1, None, [1]))


@dataclasses.dataclass
class Scale:
    name: str
    replicas: int


@dataclasses.dataclass
class Reclaim:
    """The cloud takes the machine of this workload's oldest ready pod on spot, if it has one."""

    name: str


Step = Job | Service | Scale | Reclaim


def stream(seed: int) -> list[tuple[float, Step]]:
    dice = random.Random(seed)
    return [*jobs(dice), *services(dice), (400, Reclaim("gang-2")), (450, Reclaim("chat"))]


def jobs(dice: random.Random) -> Iterator[tuple[float, Step]]:
    for index in range(40):
        at, gpus = dice.uniform(0, END - 100), dice.choices([1, 2, 4, 8], [55, 15, 20, 10])[0]
        selector = {FAMILY: "p4d" if gpus == 8 else "g6e"} if dice.random() < 0.35 else {}
        retries = 0 if dice.random() < 0.15 else 6
        if not retries:
            selector[CAPACITY_TYPE] = "on-demand"
        seconds = min(20 + dice.lognormvariate(4.1, 0.8), END - 20 - at)
        yield at, Job(f"job-{index}", 1, gpus, selector, dice.choice([3, 3, 6]), seconds=seconds, retries=retries)
    for at in (dice.uniform(40, 160), dice.uniform(220, 340)):
        for index in range(8):
            yield at, Job(f"sweep-{int(at)}-{index}", 1, 1, {}, seconds=dice.uniform(30, 150))
    for index, (at, count, seconds) in enumerate(GANGS):
        selector = {FAMILY: "p4d", ZONE: ZONES[0]}
        yield at, Job(f"gang-{index}", count, 8, selector, seconds=seconds, retries=10, checkpoint_seconds=30)


def services(dice: random.Random) -> Iterator[tuple[float, Step]]:
    for name, gpus, family, sizes in SERVICES:
        yield dice.uniform(0, 30), Service(name, sizes[0], gpus, {FAMILY: family} if family else {})
        for index, size in enumerate(sizes[1:]):
            yield 80 + 90 * index + dice.uniform(0, 50), Scale(name, size)
        yield END, Scale(name, 0)
