# Prometheus' account, for the series about teams and dollars. Its token crosses the network unencrypted, so it has no other right.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: berth-metrics
  namespace: berth-system
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
metadata:
  name: berth-metrics
  namespace: berth-system
  annotations:
    kubernetes.io/service-account.name: berth-metrics
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-metrics
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-metrics
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-metrics
subjects:
  - kind: ServiceAccount
    name: berth-metrics
    namespace: berth-system
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: berth
  namespace: berth-system
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: berth
  endpoints:
    - port: http
      path: /metrics
      interval: 15s
      authorization:
        credentials: {name: berth-metrics, key: token}
