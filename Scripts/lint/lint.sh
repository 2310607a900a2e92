#!/usr/bin/env bash
# The rules a change must keep: formatting, what each module may import, and what product code may not contain.
# Prints every breach and exits 1 if there is one.
# With --changed, checks the format only of Swift files that differ from HEAD, and the scripts only if one differs.
set -uo pipefail
cd "$(dirname "$0")/../.."
failed=0

fail() {
    echo "lint: $*" >&2
    failed=1
}

swift_paths=(Sources Tests Fuzz Package.swift)
swift_files() {
    find "$@" -name .build -prune -o -name '*.swift' -print
}
changed_files() {
    git diff --name-only --diff-filter=d HEAD -- "$@"
    git ls-files --others --exclude-standard -- "$@"
}
lints_scripts=yes
if [ "${1:-}" = --changed ]; then
    mapfile -t formatted < <(changed_files '*.swift')
    [ -n "$(changed_files '*.py' '*.sh' .ci Scripts pyproject.toml)" ] || lints_scripts=no
else
    mapfile -t formatted < <(swift_files "${swift_paths[@]}")
fi
if [ ${#formatted[@]} -gt 0 ]; then
    swift format lint --strict --parallel "${formatted[@]}" || fail "formatting; 'make format' repairs most of it"
fi

Scripts/lint/lint_imports.py || fail "imports; docs/architecture.md has the rules"
Scripts/lint/lint_loop.py || fail "the order of the control loop's folders; docs/architecture.md has it"
Scripts/lint/lint_links.py || fail "links and paths of the manual"
Scripts/release/version.py >/dev/null || fail "copies of the version"
Scripts/generate/made_up_week.py --check || fail "generated examples"
[ "$lints_scripts" = no ] || Scripts/lint/lint_scripts.sh || fail "Python or shell scripts"

# Nothing from the outside reaches a trap, and no half-done work is delivered.
forbid() {
    local what=$1 pattern=$2
    shift 2
    if grep -rnE "$pattern" --include='*.swift' "$@"; then fail "$what"; fi
}
forbid 'try! in product code' '\btry!' Sources
forbid 'as! in product code' '\bas!' Sources
forbid 'fatalError in product code' '\bfatalError\(' Sources
forbid 'FoundationNetworking pulls in a second HTTP client' 'import FoundationNetworking' Sources Tests
forbid 'a plan by other rules than the real one: use a Trial' '\bPlanner\(' Sources/Core/{CapacityPlanner,ControlLoop} \
    --exclude=Analysis.swift --exclude=ControlLoop+Cycle.swift
forbid 'a note of unfinished work' '\b(TODO|FIXME|XXX)\b' Sources Tests

for script in Scripts/*.sh Scripts/*/*.sh e2e/*/*.sh .ci/run; do
    bash -n "$script" || fail "$script does not parse"
    [ -x "$script" ] || fail "$script is not executable"
done
if git rev-parse --git-dir >/dev/null 2>&1; then
    if git grep -nIE '^(<<<<<<<|>>>>>>>)( |$)' -- .; then fail 'conflict markers'; fi
fi
[ "$failed" -eq 0 ] && echo 'lint: clean'
exit "$failed"
