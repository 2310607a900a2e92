{{- include "berth.checkConfiguration" .Values.configuration -}}
# For `berth check` and the next upgrade. The controller reads the copy in the annotations of its pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: berth
  namespace: {{ .Release.Namespace }}
data:
  berth.yaml: |
    {{- toYaml .Values.configuration | nindent 4 }}
