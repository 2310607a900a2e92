{{- define "berth.gate" -}}
{{ .Values.configuration.placementGate | default "berth.dev/placement" }}
{{- end }}

{{- /*
What adds the gate to new pods: the API version of MutatingAdmissionPolicy, "webhook", or nothing.
Kubernetes 1.34 and 1.35 serve v1beta1 if it is turned on. A dry run would never remove the gate.
*/}}
{{- define "berth.gating" -}}
{{- if or .Values.dryRun (not (or .Values.packGPUs .Values.holdGangs .Values.kueue)) -}}
{{- else if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy" -}}
admissionregistration.k8s.io/v1
{{- else if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy" -}}
admissionregistration.k8s.io/v1beta1
{{- else -}}
webhook
{{- end -}}
{{- end }}

{{- /* The matchConditions of one rule. Takes a list of the chart's context and the rule. */}}
{{- define "berth.gateConditions" -}}
{{- $root := first . }}
{{- $expressions := $root.Files.Get "files/gate-conditions.yaml" | fromYaml }}
{{- with (last .).expression }}{{ $_ := set $expressions (last $).condition . }}{{ end }}
{{- $schedulers := $root.Values.configuration.schedulerNames | default (list "default-scheduler" "berth" "berth-extended") | toJson }}
{{- range list "is-for-a-scheduler-of-ours" (last .).condition "asks-for-a-gpu" "is-free-and-not-held" }}
- name: {{ . }}
  expression: {{ get $expressions . | replace "SCHEDULER_NAMES" $schedulers | replace "PLACEMENT_GATE" (include "berth.gate" $root) | quote }}
{{- end }}
{{- end }}

{{- /* The namespaceSelector of one rule. Takes a list of the chart's context and the rule. */}}
{{- define "berth.gatedNamespaces" }}
matchExpressions:
  - key: kubernetes.io/metadata.name
    operator: NotIn
    values: {{ concat (list "kube-system" (first .).Release.Namespace) ((last .).excluded | default list) | toJson }}
  {{- with (last .).namespaces }}
  - key: kubernetes.io/metadata.name
    operator: In
    values: {{ toJson . }}
  {{- end }}
{{- end }}
