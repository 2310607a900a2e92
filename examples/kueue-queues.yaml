# Quota of 16 GPUs for the namespace default. Kueue starts a job only when Berth has its nodes.
apiVersion: kueue.x-k8s.io/v1beta2
kind: ResourceFlavor
metadata: {name: trainers}
spec:
  nodeLabels: {berth.dev/pool: trainers}
---
apiVersion: kueue.x-k8s.io/v1beta2
kind: ClusterQueue
metadata: {name: research}
spec:
  namespaceSelector: {}
  admissionChecksStrategy:
    admissionChecks: [{name: berth}]
  resourceGroups:
  - coveredResources: [cpu, memory, nvidia.com/gpu]
    flavors:
    - name: trainers
      resources:
      - {name: cpu, nominalQuota: 192}
      - {name: memory, nominalQuota: 2Ti}
      - {name: nvidia.com/gpu, nominalQuota: 16}
---
apiVersion: kueue.x-k8s.io/v1beta2
kind: LocalQueue
metadata: {name: training, namespace: default}
spec: {clusterQueue: research}
