{{- if eq .Values.priorityClassName "berth" }}
# Above the workloads that Berth places. `system-cluster-critical` needs a ResourceQuota outside kube-system on some clusters (GKE).
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: berth
value: 1000000000
description: The Berth controller and its scheduler.
{{- end }}
