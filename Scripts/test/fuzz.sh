#!/usr/bin/env bash
# Feeds random bytes to everything that reads what came from outside: Scripts/test/fuzz.sh [RUNS [TARGET…]], 20,000 runs of each target by default.
# Targets: manifest (files to the planner's snapshot), watch (the framing of watches), kubeconfig, json (the decoder and its copies), expression (CEL).
# Each starts from Fuzz/corpus-TARGET with the seed FUZZ_SEED (default 1) and ends after its runs, however long the machine takes, so equal code gives an equal run.
# With 0 runs, each only reads its corpus.
# The targets run side by side; one that is not through after an hour fails.
# What is found goes to .build-fuzz and is printed as a command that replays it.
set -euo pipefail
cd "$(dirname "$0")/../.."
runs=${1:-20000}
seed=${FUZZ_SEED:-1}
targets=("${@:2}")
[ ${#targets[@]} -gt 0 ] || targets=(json watch kubeconfig manifest expression)
scratch=.build-fuzz
rm -rf "$scratch/objects" "$scratch"/corpus*
mkdir -p "$scratch/objects"

toolchain=$(dirname "$(readlink -f "$(command -v swiftc)")")
clang=$toolchain/clang
[ -x "$clang" ] || clang=clang

sanitize=(-fsanitize=address,fuzzer-no-link -g -O1)
"$clang" "${sanitize[@]}" -std=c++17 -ISources/Plumbing/CJSONDocument/include \
    -c Sources/Plumbing/CJSONDocument/CJSONDocument.cpp -o "$scratch/objects/CJSONDocument.o"
"$clang" "${sanitize[@]}" -std=c++17 -ISources/Plumbing/CRegex/include -c Sources/Plumbing/CRegex/CRegex.cpp -o "$scratch/objects/CRegex.o"

# The modules that bytes from outside pass through, in the order of their imports. As in Package.swift, but
# instrumented; not optimised, which builds in a fraction of the time and traps on the same things.
swift_flags=(-package-name berth -parse-as-library -swift-version 6 -wmo -Onone -g -enable-testing -sanitize=fuzzer,address -I "$scratch"
    -enable-upcoming-feature ExistentialAny -enable-upcoming-feature InternalImportsByDefault
    -enable-upcoming-feature MemberImportVisibility
    -Xcc -fmodule-map-file=Fuzz/modules/module.modulemap -Xcc -fmodule-map-file=Sources/Plumbing/CCurl/module.modulemap
    -Xcc -fmodule-map-file=Sources/Plumbing/CYaml/module.modulemap)
for module in Primitives SchedulingModel \
    KueueAdmission KubernetesAPI CEL BerthSettings ClusterImport HTTPTransport KubernetesClient; do
    mapfile -t sources < <(find Sources/*/"$module" -name '*.swift' | sort)
    swiftc "${swift_flags[@]}" -module-name "$module" -emit-module -emit-module-path "$scratch/$module.swiftmodule" \
        -emit-object -o "$scratch/objects/$module.o" "${sources[@]}"
done

declare -A programs=([manifest]=ManifestFuzz [watch]=WatchFuzz [kubeconfig]=KubeconfigFuzz [json]=JSONFuzz
    [expression]=ExpressionFuzz)
# LeakSanitizer would report what the Swift runtime keeps for its own lifetime.
# Recording the stack of each allocation takes a quarter of the time; the replay of a failure has them.
export ASAN_OPTIONS=detect_leaks=0:malloc_context_size=0
build() {
    local target=$1 source=${programs[$1]}
    swiftc "${swift_flags[@]}" -module-name "$source" -emit-object -o "$scratch/$source.o" "Fuzz/$source.swift"
    swiftc -sanitize=fuzzer,address -use-ld=lld "$scratch/$source.o" "$scratch"/objects/*.o -lsimdjson -lre2 -lyaml -lcurl -lstdc++ \
        -o "$scratch/$target-fuzz"
}
fuzz() {
    local target=$1
    mkdir -p "$scratch/corpus-$target"
    dictionary=()
    [ ! -f "Fuzz/$target.dict" ] || dictionary=("-dict=Fuzz/$target.dict")
    if ! "$scratch/$target-fuzz" -runs="$runs" -max_total_time=3600 -timeout=60 -seed="$seed" -rss_limit_mb=2048 -max_len=8192 \
        "${dictionary[@]}" -artifact_prefix="$scratch/" -print_final_stats=0 \
        "$scratch/corpus-$target" "Fuzz/corpus-$target" >"$scratch/$target.log" 2>&1; then
        tail -n 40 "$scratch/$target.log" >&2
        echo "fuzz: $target failed with seed $seed; replay with: ASAN_OPTIONS=detect_leaks=0 $scratch/$target-fuzz FILE" >&2
        exit 1
    fi
    read -r done_runs seconds < <(sed -nE 's/^Done ([0-9]+) runs in ([0-9]+) second.*/\1 \2/p' "$scratch/$target.log")
    if [ "${done_runs:-0}" -lt "$runs" ]; then
        echo "fuzz: $target came to ${done_runs:-0} of $runs runs in ${seconds:-?} s; give it more time or fewer runs" >&2
        exit 1
    fi
    echo "fuzz: $target: $done_runs runs in $seconds s, nothing found"
}

for target in "${targets[@]}"; do : "${programs[$target]:?no such target: $target}"; done
# Links that run side by side sometimes lose the Swift libraries.
for target in "${targets[@]}"; do build "$target"; done
pids=()
for target in "${targets[@]}"; do
    fuzz "$target" &
    pids+=($!)
done
failed=0
for pid in "${pids[@]}"; do wait "$pid" || failed=1; done
exit "$failed"
