"""The machine of one node: its network, cgroup, disk and settings. node.sh runs in it."""

import dataclasses
import json
import shutil
import subprocess

import images
from cgroups import Cgroup
from paths import HERE, TOOLS
from plane import ADDRESS, SERVICE_RANGE, Plane

CONTAINERD = f"""version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs",
  "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.zfs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{images.BUSYBOX}"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {{bin_dir = "{TOOLS}/root/usr/lib/cni", conf_dir = "cni"}}
"""
KUBELET = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
    "authorization": {"mode": "AlwaysAllow"}, "clusterDomain": "cluster.local", "clusterDNS": [ADDRESS],
    "resolvConf": "", "failSwapOn": False, "volumePluginDir": "/run/flex", "nodeStatusUpdateFrequency": "2s",
    # Without CAP_SYS_RESOURCE no process may lower its OOM score.
    "featureGates": {"KubeletInUserNamespace": True}, "oomScoreAdj": 0,
    # A full disk of the machine must not delete images or evict pods.
    "imageGCHighThresholdPercent": 100, "evictionHard": {"nodefs.available": "0%"},
    "localStorageCapacityIsolation": False,
}


@dataclasses.dataclass(frozen=True)
class GPUs:
    """What the device plugin offers, and how the kubelet aligns it. Half of the cards are on each NUMA node."""

    card_count: int = 8
    slots_per_card: int = 1
    # Every allocation fails, while the cards still count as healthy.
    is_broken: bool = False
    topology_policy: str = "none"


class Machine:
    """Starts at once. `number` must be unique, and at most 250. The machine without GPUs runs kube-proxy."""

    def __init__(self, plane: Plane, name: str, number: int, gpus: GPUs | None, image_names: list[str]) -> None:
        self.name, self.gpus, self.folder = name, gpus, plane.folder / name
        self.address, self.pod_range = f"10.200.1.{number}", f"10.201.{number}.0/24"
        self.write_settings(plane)
        self.connect()
        # The machine enters its cgroup first, which makes that the root of its cgroup namespace.
        self.cgroup = Cgroup(name)
        self.cgroup.create()
        with open(self.folder / "node.log", "w") as log:
            self.process = subprocess.Popen(self.cgroup.command(
                "nsenter", f"--net=/run/netns/{name}", "unshare", "--mount", "--pid", "--uts", "--ipc", "--cgroup",
                "--kill-child", HERE / "node.sh", self.folder, TOOLS, self.address, " ".join(self.cgroup.folders),
                *(images.archive(plane.folder, image) for image in [images.BUSYBOX, *image_names])),
                stdout=log, stderr=log)

    def write_settings(self, plane: Plane) -> None:
        addresses = {"type": "host-local", "subnet": self.pod_range, "routes": [{"dst": "0.0.0.0/0"}]}
        network = {"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": addresses}]}
        kubelet = KUBELET | {"authentication": {"x509": {"clientCAFile": str(plane.certificate)}}}
        (self.folder / "cni").mkdir(parents=True)
        if self.gpus:
            kubelet["topologyManagerPolicy"] = self.gpus.topology_policy
            kubelet["registerWithTaints"] = [{"key": "nvidia.com/gpu", "value": "present", "effect": "NoSchedule"}]
            (self.folder / "gpus.json").write_text(json.dumps(dataclasses.asdict(self.gpus)))
        (self.folder / "cni/pods.conflist").write_text(json.dumps(network))
        (self.folder / "kubelet.json").write_text(json.dumps(kubelet))
        (self.folder / "containerd.toml").write_text(CONTAINERD)

    def connect(self) -> None:
        """Links a new network namespace to that of the control plane."""
        outside = [
            f"netns add {self.name}", f"link add {self.name} up type veth peer name eth0 netns {self.name}",
            f"address add {ADDRESS} peer {self.address} dev {self.name}",
            f"route add {self.pod_range} via {self.address} dev {self.name} onlink"]
        if not self.gpus:
            # The API server reaches a webhook's Service through kube-proxy.
            outside.append(f"route add {SERVICE_RANGE} via {self.address} dev {self.name} onlink")
        inside = [
            "link set lo up", "link set eth0 up", f"address add {self.address} peer {ADDRESS} dev eth0",
            f"route add default via {ADDRESS}"]
        subprocess.run(["ip", "-batch", "-"], input="\n".join(outside), text=True, check=True)
        subprocess.run(["ip", "-netns", self.name, "-batch", "-"], input="\n".join(inside), text=True, check=True)

    def switch_off(self) -> None:
        """Kills all its processes, and deletes its disk. Its logs stay."""
        self.process.kill()
        self.process.wait()
        self.cgroup.remove()
        shutil.rmtree(self.folder / "disk", ignore_errors=True)
