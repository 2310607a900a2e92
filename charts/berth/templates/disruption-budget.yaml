{{- /* With a history volume, the controller has one replica. */}}
{{- $name := ternary "berth" (include "berth.webhookService" .) (empty (include "berth.historyClaim" .)) }}
{{- if and (gt (int .Values.replicas) 1) $name }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
{{- end }}
