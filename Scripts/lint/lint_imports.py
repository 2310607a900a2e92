#!/usr/bin/env python3
"""Checks what each module imports against its floor and against Package.swift. Prints every breach and exits 1 if there is one."""
import json
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
IMPORT = re.compile(r"^\s*(?:@\w+(?:\([^)]*\))?\s+)*(?:\w+\s+)?import\s+(?:(?:struct|enum|class|func|protocol)\s+)?(\w+)[\w.]*$", re.M)

# The floors whose modules each floor may import. "Outside" stands for other packages and the system's modules.
ORDER = ["Core", "Plumbing", "Kubernetes", "Cloud", "Reports", "Controller", "Commands", "Development"]
FLOORS = {floor: {"Outside", *ORDER[:position + 1]} for position, floor in enumerate(ORDER)} | {"Core": {"Core"}}
# Modules with a rule of their own: all the floors and modules that they may import.
MODULES = {
    "PlacementSolver": {"SchedulingModel"},
    "PlacementVerifier": {"SchedulingModel"},
    "PlanReport": {"KueueAdmission", "Primitives", "SchedulingModel"},
    "CEL": {"CRegex", "Glibc", "KubernetesAPI"},
    "GPUUsage": {"SchedulingModel", "PrometheusClient"},
    "CloudProviders": {"SchedulingModel", "NodeOrders", "HTTPTransport", "Digests", "KubernetesAPI", "KubernetesClient", "BerthSettings",
                       "Primitives", "FoundationEssentials", "CExpat"},
    "Simulation": {"Core"},
    # Without `openb`, `berth-loop` must build quickly.
    "ChaosBatches": {"Core", "Outside", "Simulation"},
    "LoopTranscripts": {"Core", "Foundation", "ScenarioSupport"},
    "ScenarioSupport": {"SchedulingModel"},
    "LoopCommand": {"Outside", "ChaosBatches", "LoopTranscripts", "CommandIO", "OpenbReplay"},
}


def breaches(targets):
    floors = {target["name"]: target["path"].split("/")[1] for target in targets if target.get("path")}
    for target in targets:
        name = target["name"]
        declared = {dependency["byName"][0] for dependency in target["dependencies"] if "byName" in dependency}
        allowed = MODULES.get(name) or FLOORS.get(floors.get(name), FLOORS["Development"])
        used = set()
        for file in sorted((ROOT / (target.get("path") or f"Tests/{name}")).rglob("*.swift")):
            for module in IMPORT.findall(file.read_text()):
                used.add(module)
                if not allowed & {module, floors.get(module, "Outside")}:
                    yield f"{file.relative_to(ROOT)} imports {module}; {name} may import only {', '.join(sorted(allowed))}"
        for module in sorted(used & floors.keys() - declared):
            yield f"{name} imports {module}, which Package.swift does not declare for it"
        # Tests may depend on an executable only to run it.
        programs = {other["name"] for other in targets if other["type"] == "executable"}
        for module in sorted(declared - used - programs):
            yield f"Package.swift declares {module} for {name}, which does not import it"


if __name__ == "__main__":
    # A scratch path of its own, because a running build locks the usual one.
    package = subprocess.check_output(["swift", "package", "--scratch-path", ".build-lint", "dump-package"], cwd=ROOT)
    sys.exit("\n".join(breaches(json.loads(package)["targets"])) or 0)
