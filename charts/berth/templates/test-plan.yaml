{{- if include "berth.runsHooks" . }}
# `helm test`: the controller answers from its newest plan, which knows this pod.
apiVersion: v1
kind: Pod
metadata:
  name: berth-test
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "berth.podLabels" (list . "berth-test") | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # The plan may be a moment older than the pod.
  restartPolicy: OnFailure
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  # The controller answers only a token that may list pods.
  serviceAccountName: berth
  {{- with (.Values.affinity).nodeAffinity }}
  affinity:
    nodeAffinity:
      {{- toYaml . | nindent 6 }}
  {{- end }}
  securityContext:
    {{- include "berth.podSecurityContext" . | nindent 4 }}
  containers:
    - name: explain
      image: {{ include "berth.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      # 3: explained, and other pods of the cluster are pending.
      command: [sh, -c, "berth explain {{ .Release.Namespace }}/berth-test --controller=http://berth:8080 || [ $? -eq 3 ]"]
      resources:
        requests: {cpu: 10m, memory: 64Mi}
        limits: {memory: 256Mi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
{{- end }}
