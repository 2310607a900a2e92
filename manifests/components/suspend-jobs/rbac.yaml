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
    namespace: berth-system
