{{- /* The PersistentVolumeClaim in which the controller keeps its history. Empty if it has none, or is no dry run. */}}
{{- define "berth.historyClaim" -}}
{{- if .Values.dryRun }}{{ (.Values.history).existingClaim | default (and (.Values.history).persistent "berth-history") | default "" }}{{ end }}
{{- end }}
