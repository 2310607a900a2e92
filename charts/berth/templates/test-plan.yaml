# `helm test`: the controller answers from its newest plan, which knows this pod.
apiVersion: v1
kind: Pod
metadata:
  name: berth-test
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: berth-test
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
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: explain
      image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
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
