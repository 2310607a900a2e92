#!/usr/bin/env bash
# Runs Scripts/test/fuzz.sh [RUNS], unless the readers of outside input are as in its last passed run or as in the upstream branch.
# The fuzzer has a fixed seed, so it would repeat the same run.
set -euo pipefail
cd "$(dirname "$0")/../.."
readers=(Sources/Plumbing/{CJSONDocument,CRegex,CYaml} Sources/Core/Primitives Sources/Core/SchedulingModel Sources/Kubernetes Fuzz Scripts/test/fuzz.sh)
passed=.build-fuzz/passed${1:+-$1}

digest=$(find "${readers[@]}" -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum)
if [ "$digest" = "$(cat "$passed" 2>/dev/null)" ]; then
    echo "fuzz: skipped; no reader has changed since the last run"
elif base=$(git merge-base HEAD '@{upstream}' 2>/dev/null) && git diff --quiet "$base" -- "${readers[@]}" &&
    [ -z "$(git ls-files --others --exclude-standard -- "${readers[@]}")" ]; then
    echo "fuzz: skipped; no reader differs from the upstream branch"
else
    Scripts/test/fuzz.sh "${@:1:1}"
    echo "$digest" >"$passed"
fi
