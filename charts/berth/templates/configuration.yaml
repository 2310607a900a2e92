{{- include "berth.checkConfiguration" .Values.configuration -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: berth
  namespace: {{ .Release.Namespace }}
data:
  berth.yaml: |
    {{- toYaml .Values.configuration | nindent 4 }}
