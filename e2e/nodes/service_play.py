"""A gang needs the node on which all replicas of an HTTP service run. The service has no PodDisruptionBudget."""

import contextlib
import http.client

import names
from cluster import until
from helm_release import Json
from machine import GPUs
from scene import Scene, expect, name_of, template, timed

SERVICE, GANG = "chat", "wide"
REPLICA_COUNT, MEMBER_COUNT = 3, 2
PORT = 8080
START_SECONDS, ANSWER_SECONDS = 10, 3
SLICES = f"/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector={names.SERVICE_NAME}={SERVICE}"
# The server starts late, answers with its pod's name, and ends at once on TERM.
SERVE = f'trap "exit 0" TERM; hostname >/tmp/index.html; (sleep {START_SECONDS}; httpd -f -p {PORT} -h /tmp) & wait'


def ready_endpoints(scene: Scene) -> list[Json]:
    slices = scene.plane.call("GET", SLICES)["items"]
    return [endpoint for one in slices for endpoint in one["endpoints"] or [] if endpoint["conditions"]["ready"]]


def answers(endpoint: Json) -> bool:
    pod: str = endpoint["targetRef"]["name"]
    connection = http.client.HTTPConnection(endpoint["addresses"][0], PORT, timeout=ANSWER_SECONDS)
    with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
        connection.request("GET", "/")
        return connection.getresponse().read().decode().strip() == pod
    return False


class Client:
    """Calls the ready endpoints directly, as an ingress controller does."""

    def __init__(self, scene: Scene) -> None:
        self.scene = scene
        # Both have one entry for each round of calls.
        self.ready_counts: list[int] = []
        self.answer_counts: list[int] = []

    def call_all(self) -> list[Json]:
        """Calls each ready endpoint once, and returns those that answered."""
        ready = ready_endpoints(self.scene)
        answered = list(filter(answers, ready))
        self.ready_counts.append(len(ready))
        self.answer_counts.append(len(answered))
        return answered


def serve(scene: Scene) -> None:
    replica = template(1)
    replica["spec"]["containers"][0] |= {
        "command": ["sh", "-c", SERVE],
        "readinessProbe": {"httpGet": {"port": PORT}, "periodSeconds": 1, "timeoutSeconds": ANSWER_SECONDS}}
    scene.deployment(SERVICE, REPLICA_COUNT, replica)
    scene.create("/api/v1/namespaces/default/services", {
        "metadata": {"name": SERVICE}, "spec": {"selector": {"app": SERVICE}, "ports": [{"port": PORT}]}})
    until("all replicas answer", lambda: sum(map(answers, ready_endpoints(scene))) == REPLICA_COUNT)


def move_for_gang(scene: Scene) -> None:
    """An HTTP service that starts slowly is moved off its node, and always has a ready endpoint that answers."""
    scene.cluster.install_berth(f"{names.MOVES}=enabled")
    [node] = scene.cluster.add_nodes(GPUs())
    serve(scene)
    originals = set(map(name_of, scene.pods(SERVICE)))
    # The gang needs both large nodes. The replicas fit on the small one.
    scene.cluster.add_nodes(GPUs(), GPUs(card_count=4))
    scene.gang(GANG, MEMBER_COUNT, template(8))
    client = Client(scene)

    def is_done() -> bool:
        moved_count = sum(endpoint["nodeName"] != node for endpoint in client.call_all())
        return moved_count == REPLICA_COUNT and len(scene.running(GANG)) == MEMBER_COUNT

    seconds = timed(f"all replicas answer from another node than {node}, and the gang runs", is_done)
    unanswered_count = client.answer_counts.count(0)
    scene.figures += [
        f"{REPLICA_COUNT} replicas moved in {seconds:.0f} s", f"fewest ready endpoints {min(client.ready_counts)}",
        f"{sum(client.answer_counts)} of {sum(client.ready_counts)} calls answered",
        f"{unanswered_count} of {len(client.answer_counts)} rounds without an answer"]
    expect(min(client.ready_counts) > 0, "the service had no ready endpoint during the move")
    # A single call may fail: an evicted pod can end before its endpoint is removed.
    expect(unanswered_count == 0, "the service had ready endpoints, but none answered")
    expect(scene.deleted == originals, f"expected one eviction for each replica; deleted: {sorted(scene.deleted)}")
