{{- /* `helm upgrade --reuse-values` leaves out the default of a new value. */ -}}
{{- $groups := ternary .Values.freeGPUsReaders (list "system:authenticated") (hasKey .Values "freeGPUsReaders") }}
{{- if and $groups (not .Values.dryRun) }}
# Lets these groups see the free GPUs in `berth queue`. That ConfigMap has only counts by model. To hide them, change the subjects.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-free-gpus
rules:
  # A list by name, because a user need not know Berth's namespace.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [berth-controller-gpus]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-free-gpus
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-free-gpus
subjects:
  {{- range $groups }}
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: {{ . | quote }}
  {{- end }}
{{- end }}
