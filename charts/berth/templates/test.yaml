{{- if include "berth.runsHooks" . }}
# `helm test`: `berth check`, with the controller's account, environment and files.
apiVersion: v1
kind: Pod
metadata:
  name: berth-test
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "berth.podLabels" (list . "berth-test") | nindent 4 }}
  annotations:
    helm.sh/hook: test
    # The pod stays, for `kubectl logs`.
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  serviceAccountName: berth
  {{- include "berth.helperPodSpec" . | trim | nindent 2 }}
  containers:
    - name: check
      image: {{ include "berth.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args:
        - check
        - --namespace={{ .Release.Namespace }}
        - --trial-namespace={{ include "berth.trialNamespace" . }}
        - --config=/etc/berth/berth.yaml
      {{- with .Values.env }}
      env:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      resources:
        requests: {cpu: 10m, memory: 64Mi}
        limits: {memory: 512Mi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      volumeMounts:
        - {name: configuration, mountPath: /etc/berth, readOnly: true}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - {name: configuration, configMap: {name: berth}}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
