#!/usr/bin/env bash
# Checks shell scripts with shellcheck, Python with ruff, and the types of Python outside Tests and e2e with mypy.
# The files in Scripts/lint/unlinted.txt are skipped. Missing tools are installed: ruff and mypy into .build-lint.
set -euo pipefail
cd "$(dirname "$0")/../.."

# Prints the files with this extension, without the exempt ones.
files() {
    find . \( -name '.build*' -o -name .git -o -name dist \) -prune -o -type f -name "*.$1" -printf '%P\n' |
        { grep -vxFf Scripts/lint/unlinted.txt || true; } | sort
}
mapfile -t shell < <(files sh)
mapfile -t python < <(files py)
mapfile -t typed < <(files py | grep -vE '^(Tests|e2e)/')

command -v shellcheck >/dev/null || Scripts/setup.sh shellcheck
tools=.build-lint/python
if ! cmp -s Scripts/lint/lint-requirements.txt "$tools/requirements.txt"; then
    python3 -c 'import ensurepip' 2>/dev/null || Scripts/setup.sh python3-venv
    python3 -m venv --clear "$tools"
    "$tools/bin/pip" install --quiet --disable-pip-version-check -r Scripts/lint/lint-requirements.txt
    cp Scripts/lint/lint-requirements.txt "$tools/requirements.txt"
fi

failed=0
shellcheck .ci/run "${shell[@]}" || failed=1
[ ${#python[@]} -eq 0 ] || "$tools/bin/ruff" check --quiet "${python[@]}" || failed=1
[ ${#typed[@]} -eq 0 ] || "$tools/bin/mypy" --no-error-summary "${typed[@]}" || failed=1
exit "$failed"
