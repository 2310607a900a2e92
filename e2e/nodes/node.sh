#!/usr/bin/env bash
# The first process of a node, in the node's own namespaces: prepares its mounts, imports its images, and starts its
# programs. machine.py has written their settings into FOLDER.
# usage: node.sh FOLDER TOOLS ADDRESS CGROUP_CONTROLLERS IMAGE_ARCHIVE...
set -euo pipefail
[ $$ -eq 1 ] || { echo "node.sh: must be the first process of new namespaces; use run.sh" >&2; exit 2; }
here=$(dirname "$0") folder=$1 tools=$2 address=$3
read -r -a controllers <<<"$4"
shift 4
cd "$folder"

hostname "$(basename "$folder")"
mount -t tmpfs tmpfs /run
# The folder of the device plugins is fixed, so each node needs its own /var/lib.
mkdir -p disk/{lib,log}
mount --bind disk/lib /var/lib
mount --bind disk/log /var/log
mount --bind /dev/null /dev/kmsg

# The kubelet would change these settings of the whole machine. It finds its values in files instead.
mount -t proc proc /proc
mount --bind /proc/sys/net /proc/sys/net
mount --rbind /proc/sys /proc/sys
mount -o remount,bind,ro /proc/sys
for setting in vm/{overcommit_memory=1,panic_on_oom=0} kernel/{panic=10,panic_on_oops=1} \
    kernel/keys/root_max{keys=1000000,bytes=25000000}; do
    echo "${setting#*=}" >"/run/${setting//\//.}"
    mount --bind "/run/${setting//\//.}" "/proc/sys/${setting%=*}"
done
echo 1 >/proc/sys/net/ipv4/ip_forward

# Mounted again, the hierarchies begin at the node's own cgroup.
mount -t sysfs -o ro sysfs /sys
mount -t tmpfs tmpfs /sys/fs/cgroup
for controller in "${controllers[@]}"; do
    hierarchy=/sys/fs/cgroup/${controller#name=}
    mkdir "$hierarchy"
    mount -t cgroup -o "${controller/name=/none,name=}" cgroup "$hierarchy"
done

# Two NUMA nodes with one CPU each, for the topology manager.
mount -t tmpfs tmpfs /sys/devices/system/node
for zone in 0 1; do
    numa=/sys/devices/system/node/node$zone
    mkdir -p "$numa/hugepages"
    ln -s "../../cpu/cpu$zone" "$numa/"
    awk -v zone="$zone" '/^MemTotal/ { print "Node", zone, $1, int($2 / 2), "kB" }' /proc/meminfo >"$numa/meminfo"
    echo $((10 + 10 * zone)) $((20 - 10 * zone)) >"$numa/distance"
done

# Without this, volumes do not reach the containers.
mount --make-rshared /

libraries=$tools/root/usr/lib/x86_64-linux-gnu
export LD_LIBRARY_PATH=$libraries XTABLES_LIBDIR=$libraries/xtables
containerd --config containerd.toml &>containerd.log &
until ctr version &>/dev/null; do sleep 0.2; done
for archive in "$@"; do
    ctr --namespace k8s.io images import --base-name "localhost/$(basename "$archive" .tar)" "$archive"
done
kubelet --config=kubelet.json --kubeconfig="$KUBECONFIG" --node-ip="$address" -v=2 &>kubelet.log &
if [ -e gpus.json ]; then
    "$tools/venv/bin/python" "$here/gpu_plugin.py" gpus.json &>plugin.log &
else
    # With other limits, kube-proxy would resize the connection table of the whole machine.
    kube-proxy --kubeconfig="$KUBECONFIG" --oom-score-adj=0 --conntrack-max-per-core=0 \
        --conntrack-tcp-timeout-{established,close-wait}=0 &>proxy.log &
fi
wait
