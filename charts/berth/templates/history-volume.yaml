{{- with include "berth.ownHistoryClaim" . }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: berth-history
  namespace: {{ $.Release.Namespace }}
spec:
  {{- fromJson . | toYaml | nindent 2 }}
{{- end }}
{{- if include "berth.historyClaim" . }}
{{- $pod := include "berth.importPod" . }}
---
# No hook, because it gets the volume only when the old controller has stopped, and no upgrade should wait for a volume.
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* The template of a Job cannot be changed. */}}
  name: berth-import-history-{{ sha256sum $pod | trunc 8 }}
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: berth-import-history
spec:
  {{- /* It has no time to live, because a failed Job that is gone would look like a complete one. */}}
  template:
    {{- $pod | nindent 4 }}
{{- end }}
