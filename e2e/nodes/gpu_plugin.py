"""A device plugin for GPUs that do not exist. A container finds its cards in NVIDIA_VISIBLE_DEVICES, as in "0,1".

usage: gpu_plugin.py SETTINGS.json      the fields of `machine.GPUs`
"""

import collections
import concurrent.futures
import json
import pathlib
import random
import sys
import time
from collections.abc import Iterator
from typing import Any

import grpc

FOLDER = pathlib.Path("/var/lib/kubelet/device-plugins")
SOCKET = FOLDER / "gpu.sock"
SETTINGS = json.loads(pathlib.Path(sys.argv[1]).read_text())


# The protobuf messages of the API v1beta1 are small enough to encode without generated code.
def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number: int, value: int | str | bytes) -> bytes:
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    data = value.encode() if isinstance(value, str) else value
    return varint(number << 3 | 2) + varint(len(data)) + data


def fields(message: bytes) -> dict[int, list[Any]]:
    stream, found = iter(message), collections.defaultdict(list)

    def number(byte: int) -> int:
        return byte if byte < 128 else byte & 127 | number(next(stream)) << 7

    for byte in stream:
        key, value = number(byte), number(next(stream))
        found[key >> 3].append(bytes(next(stream) for _ in range(value)) if key & 7 == 2 else value)
    return found


def card(device: bytes) -> int:
    return int(device.partition(b"::")[0])


def zone(device: bytes) -> int:
    return card(device) * 2 // SETTINGS["card_count"]


def choose_cards(free: list[bytes], count: int) -> list[bytes]:
    """Takes the cards from one NUMA node if one has enough, and prefers the fuller one."""
    left = collections.Counter(map(zone, free))
    return sorted(free, key=lambda device: (left[zone(device)] < count, left[zone(device)], card(device)))[:count]


def choose_slots(free: list[bytes], count: int) -> list[bytes]:
    """NVIDIA's policy `distributed`: each slot is on the card with the fewest in use. Ties are broken by chance."""
    chosen = []
    for _ in range(count):
        left = collections.Counter(map(card, free))
        chosen.append(random.choice([device for device in free if left[card(device)] == max(left.values())]))
        free.remove(chosen[-1])
    return chosen


def list_and_watch(_: bytes, context: grpc.ServicerContext) -> Iterator[bytes]:
    devices = [b"%d::%d" % (index, slot)
               for index in range(SETTINGS["card_count"]) for slot in range(SETTINGS["slots_per_card"])]
    yield b"".join(
        field(1, field(1, device) + field(2, "Healthy") + field(3, field(1, field(1, zone(device)))))
        for device in devices)
    while context.is_active():
        time.sleep(1)


def preferred_allocation(request: bytes, _: grpc.ServicerContext) -> bytes:
    choose = choose_slots if SETTINGS["slots_per_card"] > 1 else choose_cards
    answer = b""
    for container in map(fields, fields(request)[1]):
        available, required, (count,) = container[1], container[2], container[3]
        chosen = required + choose([device for device in available if device not in required], count - len(required))
        answer += field(1, b"".join(field(1, device) for device in chosen))
    return answer


def allocate(request: bytes, context: grpc.ServicerContext) -> bytes:
    if SETTINGS["is_broken"]:
        context.abort(grpc.StatusCode.UNKNOWN, "the driver does not answer")
    answer = b""
    for container in map(fields, fields(request)[1]):
        cards = ",".join(map(str, sorted(set(map(card, container[1])))))
        answer += field(1, field(1, field(1, "NVIDIA_VISIBLE_DEVICES") + field(2, cards)))
    return answer


def serve_until_socket_is_deleted() -> None:
    has_preferred_allocation = field(2, 1)
    handler = grpc.method_handlers_generic_handler("v1beta1.DevicePlugin", {
        "GetDevicePluginOptions": grpc.unary_unary_rpc_method_handler(lambda *_: has_preferred_allocation),
        "ListAndWatch": grpc.unary_stream_rpc_method_handler(list_and_watch),
        "GetPreferredAllocation": grpc.unary_unary_rpc_method_handler(preferred_allocation),
        "Allocate": grpc.unary_unary_rpc_method_handler(allocate)})
    server = grpc.server(concurrent.futures.ThreadPoolExecutor(8), [handler])
    server.add_insecure_port(f"unix://{SOCKET}")
    server.start()
    request = field(1, "v1beta1") + field(2, SOCKET.name) + field(3, "nvidia.com/gpu")
    try:
        with grpc.insecure_channel(f"unix://{FOLDER}/kubelet.sock", [("grpc.default_authority", "localhost")]) as link:
            link.unary_unary("/v1beta1.Registration/Register")(request + field(4, has_preferred_allocation), timeout=30)
        while SOCKET.exists():
            time.sleep(1)
    except grpc.RpcError:
        time.sleep(0.5)
    server.stop(0).wait()


if __name__ == "__main__":
    FOLDER.mkdir(parents=True, exist_ok=True)
    # A kubelet that starts deletes the socket. Then the plugin registers again.
    while True:
        serve_until_socket_is_deleted()
