{{- /*
`helm uninstall` runs `berth cleanup` last, when nothing adds gates or taints any more. The controller's account is gone by then, so the Job brings
its own. A dry run leaves no such marks.
*/}}
{{- define "berth.cleanupRights" -}}
annotations:
  helm.sh/hook: post-delete
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
{{- end }}
{{- if and (not .Values.dryRun) (include "berth.runsHooks" .) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: berth-cleanup
  namespace: {{ .Release.Namespace }}
  {{- include "berth.cleanupRights" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-cleanup
  {{- include "berth.cleanupRights" . | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, patch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, patch]
  - apiGroups: [""]
    resources: [pods/status]
    verbs: [patch]
  # Jobs that a take-back has suspended, also under guarantees that have been removed since.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, patch]
  # Whether Karpenter would wait for a node's protected pods, and the protection of machines that are still starting.
  - apiGroups: [karpenter.sh]
    resources: [nodeclaims]
    verbs: [list, patch]
  # Whether a controller still runs.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [berth-controller]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: berth-cleanup
  namespace: {{ .Release.Namespace }}
  {{- include "berth.cleanupRights" . | nindent 2 }}
rules:
  # Whether Berth is only paused.
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [berth]
    verbs: [get]
  # Placeholders.
  - apiGroups: [""]
    resources: [pods]
    verbs: [delete]
  # The records of bought machines.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list]
{{- range list "ClusterRole" "Role" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ . }}Binding
metadata:
  name: berth-cleanup
  {{- if eq . "Role" }}
  namespace: {{ $.Release.Namespace }}
  {{- end }}
  {{- include "berth.cleanupRights" $ | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ . }}
  name: berth-cleanup
subjects:
  - kind: ServiceAccount
    name: berth-cleanup
    namespace: {{ $.Release.Namespace }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: berth-cleanup
  namespace: {{ .Release.Namespace }}
  annotations:
    helm.sh/hook: post-delete
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  backoffLimit: 2
  # Ends before Helm's own limit of five minutes, for example if the image cannot be pulled.
  activeDeadlineSeconds: 240
  # Helm before 3.18 does not print the log, which names the machines that remain.
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        {{- include "berth.podLabels" (list . "berth-cleanup") | nindent 8 }}
    spec:
      restartPolicy: Never
      serviceAccountName: berth-cleanup
      {{- include "berth.helperPodSpec" . | trim | nindent 6 }}
      containers:
        - name: cleanup
          image: {{ include "berth.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - cleanup
            - --namespace={{ .Release.Namespace }}
            - --gate={{ include "berth.gate" . }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
{{- end }}
