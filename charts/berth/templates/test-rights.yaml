{{- /* What `berth check` needs besides the controller's rights. `helm test` grants it, and removes it at its end. */}}

{{- /* A namespace whose pods get the gate. */}}
{{- define "berth.trialNamespace" -}}
{{- $excluded := concat (list "kube-system" .Release.Namespace) (.Values.packExcludedNamespaces | default list) }}
{{- $found := list }}
{{- range .Values.packNamespaces | default (list "default" "kube-public") }}
{{- if and (not (has . $excluded)) (lookup "v1" "Namespace" "" .) }}{{ $found = append $found . }}{{ end }}
{{- end }}
{{- first $found | default "default" }}
{{- end }}

{{- define "berth.testRoles" -}}
roles:
  - kind: ClusterRole
    rules:
      - {apiGroups: [authorization.k8s.io], resources: [subjectaccessreviews], verbs: [create]}
      - {apiGroups: [apps], resources: [deployments], resourceNames: [berth], verbs: [get]}
      - apiGroups: [admissionregistration.k8s.io]
        resources: [mutatingwebhookconfigurations, mutatingadmissionpolicybindings]
        resourceNames: [berth, berth-pack-gpus, berth-hold-gangs]
        verbs: [get]
  {{- if include "berth.gating" . }}
  # The trial pod is never stored, but RBAC has no verb for a dry run.
  - kind: Role
    namespace: {{ include "berth.trialNamespace" . | quote }}
    rules:
      - {apiGroups: [""], resources: [pods], verbs: [create]}
  {{- end }}
{{- end }}

{{- if include "berth.runsHooks" . }}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded,hook-failed" }}
{{- range (include "berth.testRoles" . | fromYaml).roles }}
{{- $metadata := merge (dict "name" "berth-test" "annotations" $hook) (pick . "namespace") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ .kind }}
metadata: {{ toJson $metadata }}
rules: {{ toJson .rules }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ .kind }}Binding
metadata: {{ toJson $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ .kind }}, name: berth-test}
subjects:
  - {kind: ServiceAccount, name: berth, namespace: {{ $.Release.Namespace | quote }}}
{{- end }}
{{- end }}
