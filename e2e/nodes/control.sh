#!/usr/bin/env bash
# Prepares the new namespaces of the control plane, and then becomes COMMAND. Its network is also the nodes' router.
# usage: control.sh COMMAND...
set -euo pipefail
[ $$ -eq 1 ] || { echo "control.sh: must be the first process of new namespaces; use run.sh" >&2; exit 2; }

mount -t tmpfs tmpfs /run
# Settings of the whole machine are read-only. Those of the network belong to the namespace.
mount -t proc proc /proc
mount --bind /proc/sys/net /proc/sys/net
mount --rbind /proc/sys /proc/sys
mount -o remount,bind,ro /proc/sys
ip link set lo up
echo 1 >/proc/sys/net/ipv4/ip_forward
exec "$@"
