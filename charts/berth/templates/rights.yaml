{{- /* The roles and bindings in _rbac.yaml, whose values are those of berth.rights. A dry run gets only their verbs that read. */ -}}
{{- $context := dict "Release" .Release "Values" (include "berth.rights" . | fromJson) }}
{{- $text := include (print .Template.BasePath "/_rbac.yaml") $context }}
{{- if .Values.dryRun }}
{{- range splitList "\n---\n" $text }}
{{- $object := fromYaml . }}
{{- if hasKey $object "rules" }}
{{- $rules := list }}
{{- range $rule := $object.rules }}
{{- $verbs := list }}
{{- range $rule.verbs }}{{ if has . (list "get" "list" "watch") }}{{ $verbs = append $verbs . }}{{ end }}{{ end }}
{{- if $verbs }}{{ $rules = append $rules (set $rule "verbs" $verbs) }}{{ end }}
{{- end }}
{{- $_ := set $object "rules" $rules }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- else }}
{{ $text }}
{{- end }}
