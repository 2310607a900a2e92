# Scripts/generate_reference.py makes docs/reference/chart-values.md from this file, so every value has a comment.

image:
  # The controller's image. None is published yet: `make package` builds one.
  repository: berth
  # Empty selects the chart's `appVersion`.
  tag: ""
  # `Always`, `IfNotPresent` or `Never`.
  pullPolicy: IfNotPresent
# Secrets for a private registry, as in a pod: `[{name: SECRET}]`.
imagePullSecrets: []

# Every replica watches and plans, one acts.
replicas: 2

# Plan and explain, and write nothing. Start with true: the notes after `helm install` say what to turn on next. The default is false because an
# upgrade of an earlier release must not stop its controller.
dryRun: false

# The content of `berth.yaml`, see docs/reference/configuration.md. A change restarts the controller.
configuration:
  apiVersion: berth.dev/v1alpha1
  kind: BerthConfiguration
  schedulerNames: [default-scheduler, berth, berth-extended]

extender:
  # Serves kube-scheduler's extender calls on port 8443, see docs/guides/use-the-extender.md.
  enabled: false
  # Secret with `tls.crt`, `tls.key`, and the `ca.crt` that signs the clients' certificates. Empty serves plain HTTP.
  tlsSecret: ""

# Adds Berth's gate to every new pod that requests or claims an accelerator, so that Berth packs them, see docs/guides/pack-gpus.md. Has no effect
# in a dry run.
packGPUs: false
# The namespaces of `packGPUs`. Empty selects all.
packNamespaces: []
# Namespaces that `packGPUs` leaves out, besides kube-system and Berth's own.
packExcludedNamespaces: []
# Adds Berth's gate only to members of gangs that request an accelerator, in all namespaces but those two. Has no effect in a dry run.
holdGangs: false

# Rights to buy nodes for pools of the configuration that name a provider, see docs/guides/first-bought-node.md.
buyNodes: false
# Rights to grow and shrink MachineDeployments and MachinePools, for pools with `provider: {clusterAPI: …}`.
clusterAPI: false
# Rights to allocate devices to claims, for drivers in `ownedDeviceDrivers` of the configuration.
allocateDevices: false
# Rights to create and delete Karpenter's NodeClaims, for pools with `provider: {nodeClaims: …}`.
nodeClaims: false
# Rights to create and delete ProvisioningRequests, for pools with `provider: {provisioningRequests: …}`.
provisioningRequests: false

# The AdmissionCheck `berth`, with which Kueue starts a workload only when it fits or its nodes are bought, the rights to answer it, and Berth's gate
# for the GPU pods that it admits. Needs Kueue, see docs/guides/use-with-kueue.md.
kueue: false

# A ServiceMonitor for the Prometheus operator, see docs/guides/monitor.md.
serviceMonitor: false
# Labels of the ServiceMonitor and the PrometheusRule. Prometheus takes only the objects that its selectors match, for kube-prometheus-stack those
# with `release: NAME`.
monitoringLabels: {}
# Alert rules for the Prometheus operator, see docs/reference/metrics.md.
prometheusRule: false
# A ConfigMap with a dashboard, for Grafana's sidecar.
dashboard: false
# Who may read the page, `/plan` and `/explain`, see docs/reference/controller.md. `authorized`: `kubectl port-forward`, and tokens that may list the
# pods. `open`: every pod. `auto`: `authorized`, except that `helm upgrade` leaves an open release open.
pageAccess: auto
# A NetworkPolicy that limits the controller's incoming and outgoing connections.
networkPolicy: true
# The ports of the API server, behind its Service, that the network policy lets through.
apiServerPorts: [443, 6443, 8443, 16443]

# `berth` is a class that the chart brings. `system-cluster-critical` needs a ResourceQuota outside kube-system on some clusters (GKE).
priorityClassName: berth
# Requests and limits of the controller's container.
resources:
  requests: {cpu: 500m, memory: 512Mi}
  limits: {memory: 2Gi}
# The node selector of the controller's pods.
nodeSelector: {}
# The tolerations of the controller's pods.
tolerations: []
