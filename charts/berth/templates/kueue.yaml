{{- if .Values.kueue }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-kueue
rules:
  - apiGroups: [autoscaling.x-k8s.io]
    resources: [provisioningrequests]
    verbs: [list, watch]
  # What each request asks for.
  - apiGroups: [""]
    resources: [podtemplates]
    verbs: [list, watch]
  {{- if not .Values.dryRun }}
  # The answer, and the reserved nodes.
  - apiGroups: [autoscaling.x-k8s.io]
    resources: [provisioningrequests/status]
    verbs: [patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-kueue
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-kueue
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
---
apiVersion: kueue.x-k8s.io/v1beta2
kind: AdmissionCheck
metadata:
  name: berth
spec:
  controllerName: kueue.x-k8s.io/provisioning-request
  parameters: {apiGroup: kueue.x-k8s.io, kind: ProvisioningRequestConfig, name: berth}
---
apiVersion: kueue.x-k8s.io/v1beta2
kind: ProvisioningRequestConfig
metadata:
  name: berth
spec:
  provisioningClassName: berth.dev
  # Other pods start without a request, so that the autoscaler of their nodes sees them.
  managedResources: [nvidia.com/gpu, amd.com/gpu, google.com/tpu, aws.amazon.com/neuron, aws.amazon.com/neuroncore, habana.ai/gaudi]
  # A workload keeps its quota during Kueue's back-off. So that is short, and Berth sets the pace of retries.
  retryStrategy: {backoffLimitCount: 1000000, backoffBaseSeconds: 1, backoffMaxSeconds: 1}
{{- end }}
