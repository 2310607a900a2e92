{{- if and (.Values.history).persistent (not .Values.history.existingClaim) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: berth-history
  namespace: {{ .Release.Namespace }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.history.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: 1Gi}
{{- end }}
