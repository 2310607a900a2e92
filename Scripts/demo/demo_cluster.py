"""The made-up cluster of the demo: its nodes, the machines that Berth may buy, and the work."""

from harness.objects import GATED, GPU, HOST, ZONE, Object, join_gang, node, pod

CLIQUE = "nvidia.com/gpu.clique"
SPOT_USD_PER_HOUR = {"north": 8, "south": 9}
ON_DEMAND_USD_PER_HOUR = 22
GANG_SIZE = 3
CARD_MIB = 15_360
# The name, GPUs, cores and GiB of memory.
JOBS = [("tune", 4, 16, 600), ("render", 4, 64, 128), ("embed", 2, 48, 64), ("distil", 2, 8, 500),
        ("evaluate", 2, 12, 96), ("speech", 1, 20, 32), ("notebook", 1, 4, 200)]
# The name, and the MiB of GPU memory.
MODELS = [("chat", 9000), ("rerank", 4000)]


def configuration() -> Object:
    prices = [{"capacityType": "spot", "zone": zone, "usdPerHour": usd} for zone, usd in SPOT_USD_PER_HOUR.items()]
    prices.append({"capacityType": "on-demand", "usdPerHour": ON_DEMAND_USD_PER_HOUR})
    groups = [{"name": f"spot-{zone}", "zone": zone} for zone in SPOT_USD_PER_HOUR]
    machine = {"name": "gpu-8x", "cpu": 96, "memoryMiB": "1Ti", "deviceCount": 8, "monthlyInterruptionPercent": 5}
    return {"apiVersion": "berth.dev/v1alpha1", "kind": "BerthConfiguration", "gpuSharing": "forbidden", "pools": [{
        "name": "training", "instanceTypes": ["gpu-8x"], "zones": list(SPOT_USD_PER_HOUR), "capacityTypes": ["spot"],
        "launchShares": "nvlink", "maxUSDPerHour": 100, "machineTypes": [machine],
        "prices": [price | {"instanceType": "gpu-8x"} for price in prices],
        "provider": {"clusterAPI": {"namespace": "default", "kind": "MachineDeployment", "groups": groups}}}],
        "capacity": {"emptyDelaySeconds": 5}}


def machine_deployment(zone: str) -> Object:
    """Its machines are in one NVSwitch group."""
    capacity = {"cpu": "96", "memory": "1000Gi", "gpu-count": "8", "labels": f"{ZONE}={zone},{CLIQUE}={zone}-nvl"}
    annotations = {f"capacity.cluster-autoscaler.kubernetes.io/{key}": value for key, value in capacity.items()}
    return {"apiVersion": "cluster.x-k8s.io/v1beta1", "kind": "MachineDeployment", "spec": {"replicas": 0},
            "metadata": {"name": f"spot-{zone}", "namespace": "default", "annotations": annotations}}


def nodes() -> list[Object]:
    """Three with eight GPUs, and one with a time-sliced card."""
    found = [node(0), node(1), node(2), node(3, gpus=4)]
    for one in found:
        one["metadata"]["labels"] = {HOST: one["metadata"]["name"], ZONE: "north"}
    found[-1]["metadata"]["labels"] |= {
        f"{GPU}.product": "Tesla-T4-SHARED", f"{GPU}.memory": str(CARD_MIB), f"{GPU}.count": "1",
        f"{GPU}.replicas": "4", f"{GPU}.sharing-strategy": "time-slicing"}
    return found


def job(name: str, gpus: int, cores: int, memory_gib: int, namespace: str = "research") -> Object:
    one = pod(name, gpus, cores, **GATED)
    one["metadata"]["namespace"] = namespace
    one["spec"]["containers"][0]["resources"]["requests"]["memory"] = f"{memory_gib}Gi"
    return one


def model(name: str, gpu_memory_mib: int) -> Object:
    one = job(name, 1, 2, 16, "serving")
    one["metadata"]["annotations"] = {"berth.dev/gpu-memory-mib": str(gpu_memory_mib)}
    return one


def trainer(name: str) -> Object:
    """A member of the gang, as its Job creates it."""
    one = job(name, 8, 80, 800, "training")
    one["metadata"] |= {
        "ownerReferences": [{"apiVersion": "batch/v1", "kind": "Job", "name": "llm", "uid": "llm", "controller": True}],
        "annotations": {"berth.dev/topology-required": "nvlink", "berth.dev/checkpoint-every": "10m"}}
    return join_gang(one, "llm", GANG_SIZE)
