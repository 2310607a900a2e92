"""Time-sliced cards. The plays compare the pods' declared memory with the cards that their containers really have."""

import collections

import names
from cluster import NODES
from machine import GPUs
from scene import Scene, expect, is_running, template
from simulated_kubelets import MERGE

CARD_MIB, CARD_COUNT, SLOTS_PER_CARD = 15360, 2, 4
# As GPU feature discovery sets them.
LABELS = {
    "nvidia.com/gpu.sharing-strategy": "time-slicing", "nvidia.com/gpu.replicas": str(SLOTS_PER_CARD),
    "nvidia.com/gpu.count": str(CARD_COUNT), "nvidia.com/gpu.memory": str(CARD_MIB),
    "nvidia.com/gpu.product": "Tesla-T4-SHARED"}
SIZES_MIB = (1000, 2000, 3000, 4000, 6000, 9000, 12000)
CHANGE_COUNT, PODS_PER_ROUND, MAX_ROUND_COUNT = 300, 10, 60
# Each round exceeds a card by an even chance, if Berth starts all its pods.
TIE_ROUND_COUNT = 6


class Cards:
    """New nodes with shared cards, and the pods that run on them."""

    def __init__(self, scene: Scene, node_count: int) -> None:
        self.scene = scene
        # For each running pod: its node and card, and its memory in MiB.
        self.pods: dict[str, tuple[tuple[str, int], int]] = {}
        self.created_count = self.started_count = self.ended_count = self.peak_mib = 0
        for node in scene.cluster.add_nodes(*[GPUs(CARD_COUNT, SLOTS_PER_CARD)] * node_count):
            scene.plane.call("PATCH", f"{NODES}/{node}", {"metadata": {"labels": LABELS}}, MERGE)
        # Berth has seen the labels once it holds back a pod that fits on no card.
        while self.start(CARD_MIB + 1, is_checked=False):
            self.end(*self.pods)
            expect(self.created_count < 5, "Berth starts pods that are larger than a card")
        self.created_count = self.started_count = self.ended_count = 0

    def start(self, *sizes_mib: int, is_checked: bool = True) -> int:
        """Creates pods at once, deletes those that must wait, and checks the cards. Returns how many started."""
        sizes = {f"slice-{len(self.scene.seen) + index}-of-{size}": size for index, size in enumerate(sizes_mib)}
        for name, size in sizes.items():
            self.scene.pod(name, template(1, {names.GPU_MEMORY: str(size)}))
        self.scene.settle(*sizes)
        expect(not self.scene.refused(), "a kubelet refused a pod")
        running = [name for name in sizes if is_running(self.scene.seen[name])]
        for name in running:
            self.pods[name] = (self.scene.seen[name]["spec"]["nodeName"], self.scene.cards(name)[0]), sizes[name]
        self.scene.end_pods(*(name for name in sizes if name not in running))
        self.created_count += len(sizes)
        self.started_count += len(running)
        if is_checked:
            self.check()
        return len(running)

    def end(self, *pod_names: str) -> None:
        self.scene.end_pods(*pod_names)
        for name in pod_names:
            del self.pods[name]
        self.ended_count += len(pod_names)

    def check(self) -> None:
        loads = collections.defaultdict(list)
        for card, size in self.pods.values():
            loads[card].append(size)
        self.peak_mib = max([self.peak_mib, *map(sum, loads.values())])
        self.scene.figures[:] = [
            f"{self.started_count} of {self.created_count} pods started, {self.ended_count} ended",
            f"fullest card {self.peak_mib:,} of {CARD_MIB:,} MiB"]
        for (node, card), sizes in loads.items():
            expect(sum(sizes) <= CARD_MIB, f"card {card} of {node} has pods of {' + '.join(map(str, sizes))} MiB")


def holes(scene: Scene) -> None:
    """Four pods of 6,000 MiB start; the two on one card end; two of 9,000 come. No card is over its memory."""
    cards = Cards(scene, 1)
    expect(sum(cards.start(6000) for _ in range(4)) == 4, "four pods of 6,000 MiB must fit on two cards")
    cards.end(*(name for name, ((_, card), _) in cards.pods.items() if card == 1))
    for _ in range(2):
        cards.start(9000)


def ties(scene: Scene) -> None:
    """Pods of 9,000, 1,000, 1,000 and 9,000 MiB, while the plugin breaks ties by chance. The same must hold."""
    cards = Cards(scene, 1)
    for _ in range(TIE_ROUND_COUNT):
        started = [cards.start(size) for size in (9000, 1000, 1000, 9000)]
        expect(all(started[:3]), "pods of 9,000, 1,000 and 1,000 MiB fit on any card, but one of them waits")
        cards.end(*cards.pods)


def random_starts_and_ends(scene: Scene) -> None:
    """300 random starts and ends of pods of mixed sizes. The same must hold."""
    cards, loads = Cards(scene, 3), []
    while cards.started_count + cards.ended_count < CHANGE_COUNT:
        expect(len(loads) < MAX_ROUND_COUNT, f"too few pods started in {MAX_ROUND_COUNT} rounds")
        cards.end(*scene.chance.sample(sorted(cards.pods), round(len(cards.pods) * scene.chance.uniform(0.4, 0.9))))
        cards.start(*scene.chance.choices(SIZES_MIB, k=PODS_PER_ROUND))
        loads.append(sum(size for _, size in cards.pods.values()) / (3 * CARD_COUNT * CARD_MIB))
    scene.figures.append(f"{sum(loads) / len(loads):.0%} of the memory in use after a round")
