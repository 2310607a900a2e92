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
    namespace: berth-system
