apiVersion: v1
kind: Service
metadata:
  name: berth
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: berth
spec:
  {{- if .Values.extender.enabled }}
  # Each replica knows only its own answers to kube-scheduler.
  sessionAffinity: ClientIP
  {{- end }}
  selector:
    app.kubernetes.io/name: berth
  ports:
    - name: http
      port: 8080
      targetPort: http
    {{- if .Values.extender.enabled }}
    - name: extender
      port: 8443
      targetPort: extender
    {{- end }}
    {{- if eq (include "berth.gating" .) "webhook" }}
    - name: webhook
      port: 9443
      targetPort: webhook
    {{- end }}
