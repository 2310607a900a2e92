#!/usr/bin/env bash
# Prints digests of what a build decides: Scripts/test/decision_digests.sh BERTH [DUMP…], with berth-loop beside BERTH.
# One line stands for every step of 200 simulated clusters, and one for the plan of each cluster dump.
# A change that only moves or renames code leaves all lines as they were.
set -uo pipefail
berth=${1:?usage: decision_digests.sh BERTH [DUMP…]}
for program in "$berth" "$berth-loop"; do
    [ -x "$program" ] || { echo "decision_digests: $program is not an executable" >&2; exit 1; }
done

digest() { echo "$(sha256sum | cut -c1-16)  $1"; }

"$berth-loop" seeds --seeds 200 --from 1 --trace | digest "simulation, seeds 1 to 200"
for dump in "${@:2}"; do
    "$berth" plan -f "$dump" -o json 2>/dev/null | digest "$dump"
    [ "${PIPESTATUS[0]}" -lt 64 ] || { echo "decision_digests: $dump cannot be planned" >&2; exit 1; }
done
