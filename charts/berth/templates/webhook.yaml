{{- if eq (include "berth.webhookService" .) "berth-webhook" }}
# A controller with a history volume is down while it restarts, so other pods serve the webhook.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: berth-webhook
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: berth-webhook
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: berth-webhook
  template:
    metadata:
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      labels:
        {{- include "berth.podLabels" (list . "berth-webhook") | nindent 8 }}
    spec:
      serviceAccountName: berth
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- include "berth.helperPodSpec" . | trim | nindent 6 }}
      containers:
        - name: webhook
          image: {{ include "berth.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - webhook
            - --listen=:10250
            - --namespace={{ .Release.Namespace }}
            - --gate={{ include "berth.gate" . }}
          {{- with .Values.env }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - name: webhook
              containerPort: 10250
          # The API server must first learn of this pod's certificate.
          readinessProbe:
            tcpSocket: {port: webhook}
            initialDelaySeconds: 5
            periodSeconds: 2
          # Serves until the Service has dropped this pod.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: berth-webhook
---
apiVersion: v1
kind: Service
metadata:
  name: berth-webhook
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: berth-webhook
spec:
  selector:
    app.kubernetes.io/name: berth-webhook
  ports:
    - name: webhook
      port: 9443
      targetPort: webhook
{{- end }}
