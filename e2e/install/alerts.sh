#!/usr/bin/env bash
# Checks the chart's alert rules and the dashboard's queries with promtool, and that each alert fires when it should (alerts.yaml).
# Takes promtool from PATH, or else from the Debian package prometheus.
set -euo pipefail
cd "$(dirname "$0")/../.."
promtool=$(command -v promtool || true)
if [ -z "$promtool" ]; then
    tools=${TMPDIR:-/tmp}/berth-e2e-promtool
    [ -x "$tools/usr/bin/promtool" ] || {
        mkdir -p "$tools"
        (cd "$tools" && apt-get -q download prometheus && dpkg -x prometheus_*.deb .)
    }
    promtool=$tools/usr/bin/promtool
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# promtool reads rules only, so each query of the dashboard becomes one. Grafana fills in the interval.
python3 - charts/berth/files >"$work/dashboard.yaml" <<'PYTHON'
import json
import pathlib
import re
import sys

folder = pathlib.Path(sys.argv[1])
panels = json.loads((folder / "dashboard.json").read_text())["panels"]
queries = [target["expr"].replace("$__rate_interval", "5m") for panel in panels for target in panel.get("targets", [])]
assert len(queries) > 10, queries
rules = [{"record": f"dashboard:query:{index}", "expr": query} for index, query in enumerate(queries)]
print(json.dumps({"groups": [{"name": "dashboard", "rules": rules}]}))

alerts = re.findall(r"alert: (\w+)", (folder / "alerts.yaml").read_text())
tested = re.findall(r"alertname: (\w+)", pathlib.Path("e2e/install/alerts.yaml").read_text())
untested = sorted(set(alerts) - set(tested))
assert not untested, f"without a test in e2e/install/alerts.yaml: {untested}"
PYTHON
"$promtool" check rules charts/berth/files/alerts.yaml "$work/dashboard.yaml"
"$promtool" test rules e2e/install/alerts.yaml
