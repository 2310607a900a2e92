{{- /* The PersistentVolumeClaim in which the controller keeps its history. Empty if it has none. */}}
{{- define "berth.historyClaim" -}}
{{- (.Values.history).existingClaim | default (and (.Values.history).persistent "berth-history") | default "" }}
{{- end }}
