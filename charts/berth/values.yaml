# Scripts/generate/generate_reference.py makes docs/reference/chart-values.md from this file, so every value has a comment.

image:
  # A published chart names its registry.
  repository: berth
  # Empty selects the chart's `appVersion`; a published chart adds its digest and architectures.
  tag: ""
  # `sha256:…`. Overrides the tag.
  digest: ""
  # `Always`, `IfNotPresent` or `Never`.
  pullPolicy: IfNotPresent
# As in a pod.
imagePullSecrets: []

# Plan and explain, and write only the history.
dryRun: false
history:
  # Keeps the claim `berth-history` of an earlier build, and imports it. Only tools that render the chart need this.
  persistent: false
  # That claim's class.
  storageClass: ""
  # Your own PersistentVolumeClaim with a history to import.
  existingClaim: ""
# Berth places every new pod that requests or claims an accelerator, see docs/guides/pack-gpus.md. No effect in a dry run.
packGPUs: false
# The namespaces of `packGPUs`. Empty selects all.
packNamespaces: []
# Namespaces that `packGPUs` leaves out, besides kube-system and Berth's own.
packExcludedNamespaces: []

# The content of `berth.yaml`, see docs/reference/configuration.md. A change restarts the controller.
configuration:
  apiVersion: berth.dev/v1alpha1
  kind: BerthConfiguration
  schedulerNames: [default-scheduler, berth, berth-extended]

# Kueue starts a workload only when it fits or its nodes are bought, see docs/guides/use-with-kueue.md.
kueue: false

# A ServiceMonitor, see docs/guides/monitor.md.
serviceMonitor: false
# Alert rules for the Prometheus operator.
prometheusRule: false
# Labels by which Prometheus selects both, for kube-prometheus-stack `release: NAME`.
monitoringLabels: {}
# A dashboard for Grafana's sidecar.
dashboard: false

# Who may read the pages. `authorized`: `kubectl port-forward`, and tokens that may list pods. `open`: every pod. `auto`: `authorized`, but
# `helm upgrade` leaves an open release open.
pageAccess: auto
# The groups that see free GPUs in `berth queue`.
freeGPUsReaders: ["system:authenticated"]
# Limits the controller's connections.
networkPolicy: true
# Outgoing ports that the policy allows: those of the API server, behind its Service.
apiServerPorts: [443, 6443, 8443, 16443]

# Every replica watches and plans, one acts.
replicas: 2
# A FlowSchema, so that slow calls of others do not delay the Lease.
flowSchema: true
# The chart creates the class `berth`.
priorityClassName: berth
# As in a container.
resources:
  requests: {cpu: 500m, memory: 512Mi}
  limits: {memory: 2Gi}
# As in a pod.
nodeSelector: {}
# As in a pod.
tolerations: []
# As in a pod.
affinity: {}
# Labels of all pods.
podLabels: {}
# Annotations of the controller's pods.
podAnnotations: {}
# Additions such as `fsGroup`. The user is the image's, 65532, or the one that OpenShift assigns.
podSecurityContext: {}
serviceAccount:
  # For example `eks.amazonaws.com/role-arn`.
  annotations: {}
# As in a container. The network policy allows the port of a proxy given as `value`.
env: []
# More volumes, such as Prometheus's CA.
extraVolumes: []
# Their mounts in the controller.
extraVolumeMounts: []

# Lets Berth buy nodes for the pools of `configuration`.
buyNodes: false
# Rights on Karpenter's NodeClaims. `auto` follows from the configuration; `true` and `false` override that, as in the next four.
nodeClaims: auto
# Rights on ProvisioningRequests.
provisioningRequests: auto
# Rights on MachineDeployments and MachinePools.
clusterAPI: auto
# Rights to allocate the devices of `ownedDeviceDrivers`.
allocateDevices: auto
# The right to suspend Jobs, so that those with few retries survive a preemption, can borrow under `queue.guarantees`, and give up their nodes if they cannot start. `auto` grants it.
suspendJobs: auto
# The right to delete pods, so that services with a disruption budget can borrow under `queue.guarantees`.
passBudgets: auto

# Like `packGPUs`, but only for gangs, see docs/reference/placement.md.
holdGangs: false
extender:
  # Serves kube-scheduler's extender calls on port 8443.
  enabled: false
  # Secret with `tls.crt`, `tls.key`, and the clients' `ca.crt`. Empty serves plain HTTP.
  tlsSecret: ""
