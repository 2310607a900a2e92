image:
  # No image is published yet: build one from the Dockerfile.
  repository: berth
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Every replica watches and plans, one acts.
replicas: 2

# Plan and explain, and write nothing. Start with true: the notes after `helm install` say what to turn on next. The default is false because an
# upgrade of an earlier release must not stop its controller.
dryRun: false

# berth.yaml, see docs/reference/configuration.md.
configuration:
  apiVersion: berth.dev/v1alpha1
  kind: BerthConfiguration
  schedulerNames: [default-scheduler, berth, berth-extended]

extender:
  enabled: false
  # Secret with tls.crt, tls.key and ca.crt, whose clients are let in. Empty serves plain HTTP.
  tlsSecret: ""

# Adds our gate to gang members that ask for a GPU. Needs Kubernetes 1.36, or 1.34 with MutatingAdmissionPolicy turned on.
holdGangs: false

# Rights to buy nodes for pools of the configuration that name a provider.
buyNodes: false
# Rights to grow and shrink MachineDeployments and MachinePools, for pools with `provider: {clusterAPI: …}`.
clusterAPI: false
# Rights to allocate devices to claims, for drivers in `ownedDeviceDrivers` of the configuration.
allocateDevices: false
# Rights to create and delete Karpenter's NodeClaims, for pools with `provider: {nodeClaims: …}`.
nodeClaims: false
# Rights to create and delete ProvisioningRequests, for pools with `provider: {provisioningRequests: …}`.
provisioningRequests: false

serviceMonitor: false
# Labels for both: Prometheus takes only the objects that its selectors match, for kube-prometheus-stack those with `release: NAME`.
monitoringLabels: {}
# Alert rules for the Prometheus operator, and a dashboard for Grafana's sidecar: docs/reference/metrics.md.
prometheusRule: false
dashboard: false
networkPolicy: true
# The ports of the API server, behind its Service, that the network policy lets through.
apiServerPorts: [443, 6443, 8443, 16443]

# `berth` is a class that the chart brings. `system-cluster-critical` needs a ResourceQuota outside kube-system on some clusters (GKE).
priorityClassName: berth
resources:
  requests: {cpu: 500m, memory: 512Mi}
  limits: {memory: 2Gi}
nodeSelector: {}
tolerations: []
