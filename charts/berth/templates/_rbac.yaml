# What the controller does, and nothing else. Reading is for planning; writing is listed call by call.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth
rules:
  - apiGroups: [""]
    resources: [nodes, pods, namespaces, persistentvolumes, persistentvolumeclaims, resourcequotas]
    verbs: [list, watch]
  - apiGroups: [scheduling.k8s.io]
    resources: [priorityclasses, podgroups, workloads, compositepodgroups]
    verbs: [list, watch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list, watch]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses, csinodes, csidrivers, csistoragecapacities]
    verbs: [list, watch]
  # The free devices on each NUMA node.
  - apiGroups: [topology.node.k8s.io]
    resources: [noderesourcetopologies]
    verbs: [list, watch]
  # When Karpenter's nodes expire.
  - apiGroups: [karpenter.sh]
    resources: [nodeclaims]
    verbs: [list, watch]
  # Devices that drivers publish, and the claims on them.
  - apiGroups: [resource.k8s.io]
    resources: [deviceclasses, resourceslices, resourceclaims, resourceclaimtemplates, devicetaintrules]
    verbs: [list, watch]
  - apiGroups: [resource.nvidia.com]
    resources: [computedomains]
    verbs: [list, watch]
  - apiGroups: [apps]
    resources: [deployments, replicasets, statefulsets, daemonsets]
    verbs: [list, watch]
  - apiGroups: [batch]
    resources: [jobs, cronjobs]
    verbs: [list, watch]
  # Gangs and workloads of the projects in use; rules about kinds that a cluster does not have do no harm.
  - apiGroups: [scheduling.x-k8s.io, scheduling.sigs.k8s.io, scheduling.volcano.sh, scheduling.run.ai]
    resources: [podgroups]
    verbs: [list, watch]
  - apiGroups: [batch.volcano.sh]
    resources: [jobs]
    verbs: [list, watch]
  - apiGroups: [topology.volcano.sh]
    resources: [hypernodes]
    verbs: [list, watch]
  - apiGroups: [kueue.x-k8s.io, kai.scheduler]
    resources: [topologies]
    verbs: [list, watch]
  - apiGroups: [kueue.x-k8s.io]
    resources: [clusterqueues, localqueues, cohorts, resourceflavors, workloadpriorityclasses, admissionchecks,
                provisioningrequestconfigs, workloads]
    verbs: [list, watch]
  - apiGroups: [jobset.x-k8s.io]
    resources: [jobsets]
    verbs: [list, watch]
  - apiGroups: [leaderworkerset.x-k8s.io]
    resources: [leaderworkersets]
    verbs: [list, watch]
  - apiGroups: [scheduler.grove.io]
    resources: [podgangs]
    verbs: [list, watch]
  - apiGroups: [kubeflow.org]
    resources: [pytorchjobs, tfjobs, xgboostjobs, paddlejobs, jaxjobs, mpijobs]
    verbs: [list, watch]
  - apiGroups: [trainer.kubeflow.org]
    resources: [trainjobs]
    verbs: [list, watch]
  - apiGroups: [ray.io]
    resources: [rayclusters, rayjobs, rayservices]
    verbs: [list, watch]
  # Whether Karpenter or cluster-autoscaler may buy a node for a pod once it has no gate.
  - apiGroups: [karpenter.sh]
    resources: [nodepools]
    verbs: [list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [cluster-autoscaler-status]
    verbs: [list]
  # A fresh look at one pod after a conflict; the gate removed and the pin set.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, patch]
  # Why a pod waits, and the node whose capacity is reserved for it.
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  # Why a gang waits, on the kinds that keep conditions by type.
  - apiGroups: [scheduling.k8s.io]
    resources: [podgroups/status, compositepodgroups/status]
    verbs: [patch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]
  # Pods that name berth as their scheduler.
  - apiGroups: [""]
    resources: [pods/binding]
    verbs: [create]
  # Evictions: lost pins, preemption, incomplete gangs, interrupted and scaled-down nodes.
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  # Each namespace's copy of its stops, for `berth explain`. Server-side apply creates it, so that create can be limited to its name.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [berth-stops]
    verbs: [create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: berth-leader-election
  namespace: {{ .Release.Namespace }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [berth-controller]
    verbs: [get, update]
  # Faults, holds, activity and free GPUs. Server-side apply creates the objects, so that create can be limited to their names.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [berth-controller-faults, berth-controller-holds, berth-controller-activity, berth-controller-gpus]
    verbs: [get, create, patch]
  # Placeholders, which show Karpenter or cluster-autoscaler what a gated gang needs.
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: berth-leader-election
  namespace: {{ .Release.Namespace }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: berth-leader-election
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
{{- if .Values.buyNodes }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-buy-nodes
rules:
  # The taints of a node that is scaled down, or reclaimed by its cloud.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-buy-nodes
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-buy-nodes
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: berth-buy-nodes
  namespace: {{ .Release.Namespace }}
rules:
  # What was bought: one object per launch, written before the provider is asked.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, watch, create, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: berth-buy-nodes
  namespace: {{ .Release.Namespace }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: berth-buy-nodes
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- if .Values.clusterAPI }}
---
# In all namespaces; a Role and a RoleBinding in the namespace of the groups are enough.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-cluster-api
rules:
  - apiGroups: [cluster.x-k8s.io]
    resources: [machinedeployments, machinepools]
    verbs: [get, patch]
  - apiGroups: [cluster.x-k8s.io]
    resources: [machines]
    verbs: [list, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-cluster-api
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-cluster-api
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- if .Values.allocateDevices }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-allocate-devices
rules:
  - apiGroups: [resource.k8s.io]
    resources: [resourceclaims]
    verbs: [get, patch]
  # From Kubernetes 1.36 on a scheduler needs the second one to write allocations and reservations.
  - apiGroups: [resource.k8s.io]
    resources: [resourceclaims/status, resourceclaims/binding]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-allocate-devices
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-allocate-devices
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- if .Values.suspendJobs }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-suspend-jobs
rules:
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-suspend-jobs
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-suspend-jobs
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- if .Values.passBudgets }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-pass-budgets
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-pass-budgets
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-pass-budgets
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- if .Values.nodeClaims }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-node-claims
rules:
  - apiGroups: [karpenter.sh]
    resources: [nodeclaims]
    verbs: [list, create, delete]
  # For pools: auto.
  - apiGroups: [karpenter.sh]
    resources: [nodepools, nodeoverlays]
    verbs: [list]
  # The disks, zones and reservations of new nodes, and whether their node class is ready.
  - apiGroups: [karpenter.k8s.aws, eks.amazonaws.com, karpenter.azure.com]
    resources: [ec2nodeclasses, nodeclasses, aksnodeclasses]
    verbs: [get, list]
  # Why Karpenter deleted a claim.
  - apiGroups: [""]
    resources: [events]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-node-claims
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-node-claims
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- if .Values.provisioningRequests }}
---
# In all namespaces; a Role and a RoleBinding in the namespace of the pools' settings are enough.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-provisioning-requests
rules:
  - apiGroups: [autoscaling.x-k8s.io]
    resources: [provisioningrequests]
    verbs: [get, list, create, delete]
  # What each request asks for.
  - apiGroups: [""]
    resources: [podtemplates]
    verbs: [get, create, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-provisioning-requests
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-provisioning-requests
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
{{- end }}
