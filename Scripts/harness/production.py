"""What a production cluster has beside plain nodes and pods: rules between pods, disruption budgets and DRA devices."""
from harness.objects import HOST, RACK, ZONE, Object

DRIVER = "nic.example.com"
DEVICE_CLASS: Object = {"apiVersion": "resource.k8s.io/v1", "kind": "DeviceClass", "metadata": {"name": DRIVER},
                        "spec": {"selectors": [{"cel": {"expression": f"device.driver == '{DRIVER}'"}}]}}


def with_nvlink_domain(node: Object) -> Object:
    labels = node["metadata"]["labels"]
    labels["nvidia.com/gpu.clique"] = f"{labels[RACK]}.0"
    return node


def network_cards(node: Object) -> Object:
    """The node's ResourceSlice."""
    name = node["metadata"]["name"]
    spec = {"driver": DRIVER, "nodeName": name, "pool": {"name": name, "generation": 1, "resourceSliceCount": 1},
            "devices": [{"name": f"nic-{index}"} for index in range(2)]}
    return {"apiVersion": "resource.k8s.io/v1", "kind": "ResourceSlice", "metadata": {"name": name}, "spec": spec}


def with_host_port(pod: Object) -> Object:
    pod["spec"]["containers"][0]["ports"] = [{"containerPort": 9100, "hostPort": 9100}]
    return pod


def _siblings(replica: Object) -> Object:
    return {"matchLabels": {"workload": replica["metadata"]["labels"]["workload"]}}


def keep_apart(replica: Object) -> None:
    """At most one replica on each node."""
    terms = [{"labelSelector": _siblings(replica), "topologyKey": HOST}]
    replica["spec"]["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}


def spread_over_zones(replica: Object) -> None:
    replica["spec"]["topologySpreadConstraints"] = [
        {"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": _siblings(replica)}]


def budget(replica: Object, allowed: int) -> Object:
    """The disruption budget of the replica's workload."""
    metadata = {"name": replica["metadata"]["labels"]["workload"], "namespace": replica["metadata"]["namespace"]}
    return {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": metadata,
            "spec": {"selector": _siblings(replica), "minAvailable": 9}, "status": {"disruptionsAllowed": allowed}}
