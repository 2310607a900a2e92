{{- /* The controller's rules that relate two fields, which values.schema.json lacks. e2e/install/chart_values.py compares them with the controller. */}}
{{- define "berth.checkConfiguration" -}}
{{- $queue := .queue | default dict }}
{{- if and (eq (lower (toString $queue.moves)) "enabled") (eq (lower (toString $queue.reservations)) "never") }}
{{- fail "configuration.queue.moves: expected never, because queue.reservations is never" }}
{{- end }}
{{- if and $queue.guarantees $queue.ownerLabel }}
{{- fail "configuration.queue.ownerLabel: expected none beside guarantees, because any user can set a label" }}
{{- end }}
{{- $names := dict }}
{{- range $index, $pool := ternary .pools list (kindIs "slice" .pools) }}
{{- $path := printf "configuration.pools[%d]" $index }}
{{- if hasKey $names .name }}{{ fail (printf "%s.name: expected a unique name, found %s" $path .name) }}{{ end }}
{{- $_ := set $names .name true }}
{{- $most := ternary 1000 .maxNodes (kindIs "invalid" .maxNodes) | float64 }}
{{- range list "minNodes" "warmNodes" }}
{{- if gt (get $pool . | float64) $most }}{{ fail (printf "%s.%s: expected at most maxNodes, %v" $path . $most) }}{{ end }}
{{- end }}
{{- $providers := list }}
{{- range $name, $settings := .provider }}{{ if not (kindIs "invalid" $settings) }}{{ $providers = append $providers $name }}{{ end }}{{ end }}
{{- if and .provider (ne (len $providers) 1) }}{{ fail (printf "%s.provider: expected exactly one provider, found %v" $path $providers) }}{{ end }}
{{- if and $providers (has (first $providers) (list "ec2Fleet" "autoScalingGroups" "eksNodegroups")) (not $.aws) }}
{{- fail (printf "configuration.aws: expected clusterName, which the pool %s requires" .name) }}
{{- end }}
{{- end }}
{{- end }}
