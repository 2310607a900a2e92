#!/usr/bin/env python3
"""Makes Berth's catalogue of machines with accelerators.

Sources: clones of aws/karpenter-provider-aws (shapes, labels, on-demand prices of us-east-1) and of
Azure/karpenter-provider-azure (on-demand prices), and catalog_base.csv beside this script, which names its own.

    Scripts/generate_catalog.py AWS_CLONE AZURE_CLONE          rewrites the built-in table
    Scripts/generate_catalog.py AWS_CLONE AZURE_CLONE --yaml   prints the field `catalog` for berth.yaml
"""

import argparse
import csv
import re
import subprocess
from decimal import Decimal
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parent
TABLE = SCRIPTS.parent / "Sources/Kubernetes/BerthSettings/Pools/InstanceCatalog+Table.swift"
GOOGLE_DATE = "2026-06-23"
# A machine that is not sold in the first region gets the price of the next.
AZURE_REGIONS = ["eastus", "eastus2", "southcentralus", "westus2"]
ACCELERATORS = ["nvidia.com/gpu", "amd.com/gpu", "aws.amazon.com/neuron", "habana.ai/gaudi"]
AWS_PREFIX = "karpenter.k8s.aws/instance-"
# Berth derives these labels from the other columns.
DERIVED = {"category", "cpu", "family", "generation", "memory", "size"}

Machine = dict[str, str]


def show(clone: Path, path: str) -> str:
    command = ["git", "-C", str(clone), "show", f"HEAD:{path}"]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def prices(table: str) -> dict[str, str]:
    return dict(re.findall(r'"([\w.-]+)":\s+([\d.]+),', table))


def date(table: str) -> str:
    found = re.search(r"generated at (\d{4}-\d\d-\d\d)", table)
    if found is None:
        raise SystemExit("a price table has no date: its format has changed")
    return found[1]


def aws_machines(reference: str) -> dict[str, Machine]:
    machines = {}
    for section in reference.split("\n### `")[1:]:
        cells = dict(re.findall(r"\|([\w./-]+)\|([^|\n]*)\|", section))
        facts = {key.removeprefix(AWS_PREFIX): value for key, value in cells.items() if key.startswith(AWS_PREFIX)}
        resource = next((name for name in ACCELERATORS if name in cells), None)
        # Karpenter counts no GPU on a machine with a fraction of one, but the device plugin does.
        if resource is None and facts.get("gpu-manufacturer") != "nvidia":
            continue
        extras = {key: value for key, value in facts.items() if key not in DERIVED}
        if cores := cells.get("aws.amazon.com/neuroncore"):
            extras["neuroncores"] = cores
        if interfaces := cells.get("vpc.amazonaws.com/pod-eni"):
            extras["pod-eni"] = interfaces
        name = section.split("`")[0]
        machines[name] = {
            "cloud": "aws",
            "type": name,
            "arch": cells["kubernetes.io/arch"],
            "resource": resource or "nvidia.com/gpu",
            "devices": cells[resource] if resource else "1",
            "device_mib": facts.get("gpu-memory", ""),
            "cpus": facts["cpu"],
            "memory_mib": facts["memory"],
            "efa": cells.get("vpc.amazonaws.com/efa", "0"),
            "facts": " ".join(f"{key}={value}" for key, value in sorted(extras.items())),
        }
    return machines


def azure_prices(table: str) -> dict[str, str]:
    regions = dict(re.findall(r'initialOnDemandPrices\["(\w+)"\] = map\[string\]float64\{(.*?)\}', table, re.DOTALL))
    found: dict[str, str] = {}
    for region in reversed(AZURE_REGIONS):
        found |= prices(regions[region])
    return found


def row(machine: Machine, listed: dict[str, str]) -> str:
    def micro(usd: str) -> int:
        return int(Decimal(usd or 0) * 1_000_000)

    on_demand = micro(machine.get("on_demand_usd") or listed.get(machine["type"], ""))
    spot = str(micro(machine.get("spot_usd", "")) or "")
    if not spot and on_demand and (saving := machine.get("spot_saving_pct")):
        spot = f"~{on_demand * (100 - int(saving)) // 100}"
    shape = ["cloud", "type", "arch", "resource", "devices", "device_mib", "cpus", "memory_mib"]
    words = [machine.get(key, "") for key in shape]
    words += [machine.get("efa", "0"), str(on_demand or ""), spot, machine.get("interruptions_pct", "")]
    facts = f"accelerator={machine['gke_accelerator']}" if "gke_accelerator" in machine else machine.get("facts", "")
    return " ".join([word or "-" for word in words] + facts.split())


def rows(aws: Path, azure: Path) -> list[str]:
    machines = aws_machines(show(aws, "website/content/en/preview/reference/instance-types.md"))
    lines = (SCRIPTS / "catalog_base.csv").read_text().splitlines()
    for base in csv.DictReader(line for line in lines if not line.startswith("#")):
        machines.setdefault(base["type"], {}).update({key: value for key, value in base.items() if value})
    aws_table = show(aws, "pkg/providers/pricing/zz_generated.pricing_aws.go")
    azure_table = show(azure, "pkg/providers/pricing/zz_generated.pricing.go")
    listed = prices(aws_table) | azure_prices(azure_table)
    dates = [f"date aws {date(aws_table)}", f"date azure {date(azure_table)}", f"date gcp {GOOGLE_DATE}"]
    # The reference drops a type when AWS stops selling it, but the table of prices keeps it.
    for name, machine in machines.items():
        if machine["cloud"] == "aws" and "facts" not in machine and name in listed:
            machine["facts"] = "retired=true"
    # A type that Karpenter's reference no longer has keeps only its spot figures in the base file.
    return dates + sorted(row(machine, listed) for machine in machines.values() if "cpus" in machine)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("aws", type=Path)
    parser.add_argument("azure", type=Path)
    parser.add_argument("--yaml", action="store_true")
    arguments = parser.parse_args()
    found = rows(arguments.aws, arguments.azure)
    if arguments.yaml:
        print("catalog: |\n" + "".join(f"  {line}\n" for line in found), end="")
        return
    TABLE.write_text(
        "// Written by Scripts/generate_catalog.py, which names the sources. Do not edit.\n"
        "extension InstanceCatalog {\n"
        '    static let table = """\n' + "".join(f"        {line}\n" for line in found) + '        """\n}\n'
    )


if __name__ == "__main__":
    main()
