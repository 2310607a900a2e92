"""Checks what the chart makes of its values. examples.sh runs this with Helm's SDK, beside a real control plane.

usage: chart_values.py BERTH [CHART]
"""

import io
import json
import os
import pathlib
import re
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Iterator
from typing import Any

import helm_python as helm
import yaml

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Scripts/generate"))
from configuration_schema import refusals

Json = dict[str, Any]
# Objects by "Kind/name".
Objects = dict[str, Json]

NAMESPACE = "berth-system"
LAST_WITH_HISTORY_VOLUME = "0eeb002c"
OWN_CLAIM = "PersistentVolumeClaim/berth-history"
RIGHTS = {
    "buyNodes": "berth-buy-nodes", "clusterAPI": "berth-cluster-api", "allocateDevices": "berth-allocate-devices",
    "nodeClaims": "berth-node-claims", "provisioningRequests": "berth-provisioning-requests",
    "suspendJobs": "berth-suspend-jobs", "passBudgets": "berth-pass-budgets"}
NODE_CLAIMS = {"nodeClaims": {"nodeClass": {"group": "karpenter.k8s.aws", "kind": "EC2NodeClass", "name": "default"}}}
CLUSTER_API = {"clusterAPI": {"namespace": "machines", "groups": [{"name": "gpu"}]}}
REQUESTS = {"provisioningRequests": {"class": "queued-provisioning.gke.io", "namespace": "a", "maxRunSeconds": "2h"}}
FLEET = {"ec2Fleet": {"launchTemplateID": "lt-1", "subnets": {"a": "subnet-1"}}}
AWS = {"aws": {"clusterName": "test"}}


def pools(*providers: Json | None, **settings: Any) -> Json:
    return {"pools": [
        {"name": f"p{index}", "instanceTypes": ["p4d.24xlarge"], "zones": ["a"], "provider": provider, **settings}
        for index, provider in enumerate(providers or [None])]}


def parsed(texts: dict[str, str]) -> Objects:
    documents = (one for name, text in texts.items() if name.endswith(".yaml")
                 for one in yaml.load_all(text, yaml.CSafeLoader))
    return {f"{one['kind']}/{one['metadata']['name']}": one for one in documents if one}


def pod_specs(objects: Objects) -> list[Json]:
    return [one["spec"].get("template", one)["spec"] for one in objects.values()
            if one["kind"] in ("Deployment", "Job", "Pod")]


def rights(objects: Objects) -> set[str]:
    return {value for value, role in RIGHTS.items() if f"ClusterRole/{role}" in objects}


def losses(old: Any, new: Any, path: str = "") -> Iterator[str]:
    """The parts of `old` that `new` lacks or has changed. Lists may have grown."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old:
            yield from losses(old[key], new.get(key), f"{path}/{key}")
    elif isinstance(old, list) and isinstance(new, list):
        for index, element in enumerate(old):
            if all(any(losses(element, other)) for other in new):
                yield from losses(element, new[index] if index < len(new) else None, f"{path}/{index}")
    elif old != new:
        yield path


def mutations(value: Any) -> Iterator[Any]:
    """Copies of `value` with one part replaced, or with one unknown key. Equal list elements count once."""
    if isinstance(value, dict):
        yield value | {"misspelt": [1]}
        yield from (value | {key: other} for key in value for other in mutations(value[key]))
    elif isinstance(value, list) and value:
        yield from ([other, *value[1:]] for other in mutations(value[0]))
    yield [[]]
    if isinstance(value, str):
        yield 7
    elif not isinstance(value, (dict, list)):
        yield from ("many", str(value))


class Checks:
    def __init__(self, berth: str, chart: str, cluster: helm.Config, folder: pathlib.Path) -> None:
        self.berth, self.chart, self.cluster, self.folder = berth, helm.Chart.load(chart), cluster, folder
        self.path, self.has_failed = chart, False

    def check(self, what: str, is_so: object, found: object = "") -> None:
        self.has_failed |= not is_so
        print(f"e2e: {what}" if is_so else f"e2e: NOT TRUE: {what}\n{str(found)[:1500]}", flush=True)

    def render(self, values: Json, chart: helm.Chart | None = None) -> Objects:
        """What `helm install` would create, with the hooks."""
        chart = chart or self.chart
        chart.validate_schema(values)
        return parsed(self.cluster.render(chart, values, name="berth", namespace=NAMESPACE))

    def released_chart(self, commit: str) -> helm.Chart | None:
        archive = subprocess.run(["git", "archive", commit, "charts/berth"], capture_output=True)
        if archive.returncode:
            print(f"e2e: skipped: this clone lacks the commit {commit}")
            return None
        with tarfile.open(fileobj=io.BytesIO(archive.stdout)) as files:
            files.extractall(self.folder / commit)
        return helm.Chart.load(self.folder / commit / "charts" / "berth")

    def is_refused(self, configuration: Json) -> bool:
        try:
            self.chart.validate_schema({"configuration": configuration})
            self.chart.render({"configuration": configuration})
        except helm.HelmError:
            return True
        return False

    def configurations(self) -> None:
        manual = re.findall(r"```yaml\n(.*?)```", pathlib.Path("docs/reference/configuration.md").read_text(), re.S)[-1]
        example = helm.values_from_yaml(manual)
        valid = [example, {"pools": "auto"}, {"queue": {"order": "FAIR", "moves": ""}, "health": {"repair": "on"}},
                 pools(NODE_CLAIMS, CLUSTER_API, REQUESTS, maxNodes=4), pools(FLEET, maxUSDPerHour=9) | AWS,
                 pools(NODE_CLAIMS) | {"capacity": {"maxUSDPerMonth": 900}},
                 pools(bootSeconds="5m", maxUSDPerHour="$20", minNodes="2", maxNodes="1e1"), pools(maxNodes=0)]
        invalid = [
            {"queue": {"ordr": "fair"}}, {"queue": {"order": "fast"}}, {"pools": "all"}, {"kind": "Other"},
            {"health": {"faultLimitPercent": 101}}, {"health": {"signals": [{"label": "a", "status": "True"}]}},
            {"queue": {"moves": "enabled", "reservations": "Never"}}, pools({}), pools(FLEET, maxNodes=4),
            {"queue": {"guarantees": {"a": 8}, "ownerLabel": "team"}},
            pools(NODE_CLAIMS), {"capacity": {"lostWorkHours": 1}},
            pools(NODE_CLAIMS | CLUSTER_API), pools(None, None, name="twice"), pools(minNodes=3, maxNodes=2),
            pools(warmNodes=1, maxNodes=0), pools(zones=[]), pools(bootSeconds="5Gi")]
        wrong = [one for one in valid + invalid
                 if not self.is_refused(one) == bool(refusals(self.berth, json.dumps(one))) == (one in invalid)]
        self.check("Helm and the controller agree on valid and invalid configurations", not wrong, wrong)
        parts = [{key: value} | (AWS if key == "pools" else {}) for key, value in example.items() if key != "catalog"]
        cases = [one for part in [*parts, pools(NODE_CLAIMS, maxNodes=4), pools(CLUSTER_API), pools(REQUESTS)]
                 for one in mutations(part) if isinstance(one, dict)]
        wrong = [one for one in cases if self.is_refused(one) != bool(refusals(self.berth, json.dumps(one)))]
        self.check(f"and on {len(cases)} changes of the manual's example", not wrong, f"{len(wrong)}: {wrong}")

    def derived_rights(self) -> None:
        providers = {"buyNodes", "nodeClaims", "clusterAPI", "provisioningRequests"}
        buy = {"buyNodes": True}
        cases: list[tuple[Json, Json, set[str]]] = [
            ({}, {}, set()),
            (pools(), {}, set()),
            (pools(NODE_CLAIMS, maxNodes=4), {}, set()),
            (pools(NODE_CLAIMS, maxNodes=4), buy, {"buyNodes", "nodeClaims"}),
            (pools(None, CLUSTER_API, REQUESTS), buy, providers - {"nodeClaims"}),
            (pools(FLEET, maxNodes=4) | AWS, buy, {"buyNodes"}),
            ({"pools": "auto"}, buy, providers),
            ({"pools": "auto"}, {"buyNodes": True, "clusterAPI": False}, providers - {"clusterAPI"}),
            ({"pools": "auto"}, {"buyNodes": False}, set()),
            ({"ownedDeviceDrivers": ["gpu.example.com"]}, {}, {"allocateDevices"}),
            ({"queue": {"guarantees": {"a": {"H100": 8}}}}, {}, {"passBudgets"}),
            ({"queue": {"guarantees": {"a": 8}}}, {"passBudgets": False}, set()),
            ({}, dict.fromkeys(RIGHTS, True), set(RIGHTS))]
        wrong = [case for case in cases
                 if rights(self.render({"configuration": case[0], "suspendJobs": False, **case[1]})) != case[2]]
        self.check("only the right to suspend Jobs is granted by default", rights(self.render({})) == {"suspendJobs"})
        self.check("rights follow from the configuration, unless a value overrides them", not wrong, wrong)
        rules = self.render({})["ClusterRole/berth-cleanup"]["rules"]
        self.check("an uninstall may resume Jobs after the guarantees have gone",
                   any(rule["resources"] == ["jobs"] and "patch" in rule["verbs"] for rule in rules), rules)
        shown = ["ClusterRoleBinding/berth-free-gpus" in self.render(one) for one in ({}, {"freeGPUsReaders": []})]
        self.check("the free GPUs can be hidden", shown == [True, False], shown)
        policy = self.render({"configuration": pools(FLEET, maxNodes=4) | AWS} | buy)["NetworkPolicy/berth"]
        self.check("so does the way to AWS's credentials", "ipBlock" in json.dumps(policy))
        objects = self.render({"configuration": {"pools": "auto", "ownedDeviceDrivers": ["a"]}, "dryRun": True} | buy)
        verbs = {verb for role in RIGHTS.values() for rule in objects.get(f"ClusterRole/{role}", {}).get("rules", [])
                 for verb in rule["verbs"]}
        self.check("a dry run gets only those that read", verbs and verbs <= {"get", "list", "watch"}, verbs)

    def platform_values(self) -> None:
        digest = "sha256:" + "a" * 64
        nodes: Json = {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": []}}
        contexts = [spec["securityContext"] for spec in pod_specs(self.render({}))]
        self.check("no pod has a fixed user, and none may be root", len(contexts) == 3 and all(
            one["runAsNonRoot"] and not {"runAsUser", "runAsGroup"} & set(one) for one in contexts), contexts)
        values: Json = {
            "image": {"digest": digest}, "serviceAccount": {"annotations": {"role": "a"}},
            "env": [{"name": "HTTPS_PROXY", "value": "http://user:1@proxy.invalid:3128/"},
                    {"name": "http_proxy", "valueFrom": {"secretKeyRef": {"name": "a", "key": "b"}}}],
            "extraVolumes": [{"name": "ca", "secret": {"secretName": "ca"}}],
            "extraVolumeMounts": [{"name": "ca", "mountPath": "/ca"}],
            "podLabels": {"team": "a", "app.kubernetes.io/name": "other"}, "podAnnotations": {"a": "b"},
            "affinity": nodes | {"podAntiAffinity": {}}, "podSecurityContext": {"fsGroup": 7}}
        objects = self.render(values)
        lost = list(losses({
            "ServiceAccount/berth": {"metadata": values["serviceAccount"]},
            "NetworkPolicy/berth": {"spec": {"egress": [{"ports": [{"port": 3128}]}]}},
            "Deployment/berth": {"spec": {"template": {
                "metadata": {"labels": {"team": "a", "app.kubernetes.io/name": "berth"}, "annotations": {"a": "b"}},
                "spec": {"affinity": values["affinity"], "volumes": values["extraVolumes"],
                         "containers": [{"env": values["env"], "volumeMounts": values["extraVolumeMounts"]}]}}}},
        }, objects))
        self.check("the platform's values reach their objects, and the network policy its proxy", not lost, lost)
        common = {"affinity": nodes, "securityContext": {"fsGroup": 7, "runAsNonRoot": True},
                  "containers": [{"image": f"berth@{digest}"}]}
        lost = [path for spec in pod_specs(objects) for path in losses(common, spec)]
        self.check("every pod gets the digest, node affinity and security context", not lost, lost)

    def history(self) -> None:
        def effect(objects: Objects) -> tuple[list[str], bool]:
            """The claims that Jobs import, and whether the chart has its own."""
            spec = objects["Deployment/berth"]["spec"]
            assert spec["replicas"] == 2 and "PodDisruptionBudget/berth" in objects, spec
            assert "claimName" not in json.dumps(spec) and "--store-history" in json.dumps(spec), spec
            return re.findall('"claimName": "(.*?)"', json.dumps(objects)), OWN_CLAIM in objects

        persistent = {"history": {"persistent": True}}
        for name, objects, expected in [
            ("a dry run needs no volume", self.render({"dryRun": True}), ([], False)),
            ("nor does any new installation", self.render(persistent | {"packGPUs": True}), ([], False)),
            ("an existing claim is imported", self.render({"history": {"existingClaim": "own"}}), (["own"], False)),
            ("a rendered chart keeps its claim", parsed(self.chart.render(persistent)), (["berth-history"], True)),
        ]:
            self.check(name, effect(objects) == expected, effect(objects))
        rules = self.render({"dryRun": True})["Role/berth-history"]["rules"]
        self.check("a dry run may write its history, and no other ConfigMap", all(
            "patch" in rule["verbs"] and all(name.startswith("berth-controller-history") for name in names)
            for rule in rules for names in [rule["resourceNames"] or [""]]), rules)

    def history_upgrade(self) -> None:
        if not (chart := self.released_chart(LAST_WITH_HISTORY_VOLUME)):
            return
        values = {"dryRun": True, "history": {"persistent": True, "storageClass": "slow"}}
        before = parsed({".yaml": self.cluster.install(chart, "berth", values, create_namespace=True)["manifest"]})
        try:
            for option in ("reuse_values", "reset_values"):
                release = self.cluster.upgrade(self.path, "berth", {"dryRun": True}, **{option: True})
                objects = parsed({".yaml": release["manifest"]})
                jobs = [one for one in objects.values() if one["kind"] == "Job" and "berth-history" in json.dumps(one)]
                self.check(f"an upgrade with {option} keeps the history's claim, and imports it",
                           objects.get(OWN_CLAIM) == before[OWN_CLAIM] and len(jobs) == 1, list(objects))
        finally:
            self.cluster.uninstall("berth")

    def failures(self) -> None:
        """No single failure stops both controllers."""
        objects = self.render({"configuration": {"preemption": "never"}, "replicas": 4, "tolerations": [{"key": "a"}]})
        spec = objects["Deployment/berth"]["spec"]
        pod, annotations = spec["template"]["spec"], spec["template"]["metadata"]["annotations"]
        self.check("a controller stops only when its successor is ready",
                   spec.get("strategy", {}).get("rollingUpdate", {}).get("maxUnavailable") == 0, spec)
        self.check("a pod that restarts reads the configuration with which it was created",
                   annotations.get("berth.yaml") == objects["ConfigMap/berth"]["data"]["berth.yaml"]
                   and "annotations['berth.yaml']" in json.dumps(pod["volumes"][0]), pod["volumes"])
        self.check("the pods of a rollout avoid each other's node",
                   pod["topologySpreadConstraints"][0].get("matchLabelKeys") == ["pod-template-hash"])
        seconds = [one.get("tolerationSeconds") for one in pod["tolerations"]]
        self.check("pods leave a dead node soon, unless the user's tolerations differ", seconds == [None, 30, 30])
        name = "FlowSchema/berth-leader-election"
        shown = [name in self.render(one) for one in ({}, {"flowSchema": False}, {"dryRun": True})]
        self.check("the Lease has a FlowSchema, which can be turned off", shown == [True, False, False], shown)
        manifest = yaml.safe_load(pathlib.Path("manifests/base/flow-schema.yaml").read_text())
        self.check("the manifests have the same", objects.get(name) == manifest, manifest)

    def rendering(self) -> None:
        hooks = [name for name, one in parsed(self.chart.render({})).items() if "helm.sh/hook" in json.dumps(one)]
        self.check("helm template prints neither the uninstaller nor the test", not hooks, hooks)
        self.check("helm install has both", {"Job/berth-cleanup", "Pod/berth-test"} <= set(self.render({})))

    def upgrades(self) -> None:
        """An upgrade grants no right that the installed release needs and lacks."""
        def upgrade(values: Json, **options: bool) -> set[str]:
            # By its path, because `reuse_values` overwrites the defaults of a loaded chart.
            return rights(parsed({".yaml": self.cluster.upgrade(self.path, "berth", values, **options)["manifest"]}))

        # A dry run has no uninstaller, which no kubelet would run here.
        values = {"configuration": pools(NODE_CLAIMS, maxNodes=4), "dryRun": True}
        self.cluster.install(self.path, "berth", values | {"buyNodes": False}, create_namespace=True)
        try:
            self.check("an upgrade with --reuse-values adds no right", not upgrade({}, reuse_values=True))
            self.check("nor does one with the new defaults", not upgrade(values, reset_values=True))
            notes = self.cluster.render(self.chart, values, name="berth", namespace=NAMESPACE, is_upgrade=True)
            self.check("the notes name the value that does", "needs rights" in notes["berth/templates/NOTES.txt"])
            bought = {"buyNodes", "nodeClaims"}
            self.check("buyNodes brings the provider's rights", upgrade(values | {"buyNodes": True}) == bought)
            more = {"configuration": pools(NODE_CLAIMS, CLUSTER_API, maxNodes=4), "buyNodes": True}
            self.check("a new provider brings its own", upgrade(values | more) == bought | {"clusterAPI"})
        finally:
            self.cluster.uninstall("berth")


def main() -> int:
    cluster = helm.Config(namespace=NAMESPACE, kubeconfig_path=os.environ["KUBECONFIG"], qps=1000, burst_limit=1000)
    with cluster, tempfile.TemporaryDirectory() as folder:
        checks = Checks(sys.argv[1], (sys.argv[2:] or ["charts/berth"])[0], cluster, pathlib.Path(folder))
        for group in (checks.derived_rights, checks.platform_values, checks.rendering, checks.history,
                      checks.history_upgrade, checks.failures, checks.upgrades, checks.configurations):
            try:
                group()
            except helm.HelmError as error:
                checks.check(f"Helm accepts the values of {group.__name__}", False, error)
    return 1 if checks.has_failed else 0


if __name__ == "__main__":
    sys.exit(main())
