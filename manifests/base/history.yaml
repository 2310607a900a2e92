# The history and its further parts, also in a dry run. Server-side apply creates the objects, so that create can be limited to their names.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: berth-history
  namespace: berth-system
rules:
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, create, patch]
    resourceNames: [
      berth-controller-history, berth-controller-history-1, berth-controller-history-2, berth-controller-history-3,
      berth-controller-history-4, berth-controller-history-5, berth-controller-history-6, berth-controller-history-7,
      berth-controller-history-8, berth-controller-history-9, berth-controller-history-10, berth-controller-history-11,
      berth-controller-history-12, berth-controller-history-13, berth-controller-history-14, berth-controller-history-15,
      berth-controller-history-16, berth-controller-history-17, berth-controller-history-18, berth-controller-history-19,
      berth-controller-history-20, berth-controller-history-21, berth-controller-history-22, berth-controller-history-23,
      berth-controller-history-24, berth-controller-history-25, berth-controller-history-26, berth-controller-history-27,
      berth-controller-history-28, berth-controller-history-29, berth-controller-history-30]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: berth-history
  namespace: berth-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: berth-history
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: berth-system
