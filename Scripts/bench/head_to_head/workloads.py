"""The stream's workloads and their manifests. As Karpenter's manual advises, jobs are protected from disruption."""
import dataclasses

from harness.objects import GPU, Object
from karpenter_plays import PROTECTED


@dataclasses.dataclass
class Workload:
    name: str
    pod_count: int
    gpus_per_pod: int
    selector: dict[str, str]
    cpus_per_gpu: int = 3

    def template(self) -> Object:
        cpus = self.cpus_per_gpu * self.gpus_per_pod
        limits = {"cpu": str(cpus), "memory": f"{4 * cpus}Gi", GPU: str(self.gpus_per_pod)}
        return {"metadata": {"labels": {"app": self.name}, "annotations": {}}, "spec": {
            "nodeSelector": self.selector, "tolerations": [{"key": GPU, "operator": "Exists"}],
            "automountServiceAccountToken": False,
            "containers": [{"name": "main", "image": "none", "resources": {"limits": limits}}]}}


@dataclasses.dataclass(kw_only=True)
class Job(Workload):
    seconds: float
    retries: int = 6
    checkpoint_seconds: int | None = None

    def manifest(self) -> Object:
        template = self.template()
        template["spec"]["restartPolicy"] = "Never"
        template["metadata"]["annotations"] |= PROTECTED
        if self.checkpoint_seconds:
            template["metadata"]["annotations"]["berth.dev/checkpoint-every"] = f"{self.checkpoint_seconds}s"
        spec = {"completions": self.pod_count, "parallelism": self.pod_count, "template": template}
        if self.pod_count == 1:
            spec |= {"backoffLimit": self.retries}
        else:
            spec |= {"completionMode": "Indexed", "backoffLimitPerIndex": self.retries, "maxFailedIndexes": 0}
        return {"metadata": {"name": self.name}, "spec": spec}


class Service(Workload):
    def manifest(self) -> Object:
        template = self.template()
        template["spec"]["containers"][0]["readinessProbe"] = {"httpGet": {"path": "/health", "port": 8000}}
        return self.with_selector(replicas=self.pod_count, template=template)

    def budget(self) -> Object:
        return self.with_selector(maxUnavailable=1)

    def with_selector(self, **spec: object) -> Object:
        return {"metadata": {"name": self.name}, "spec": {"selector": {"matchLabels": {"app": self.name}}, **spec}}
