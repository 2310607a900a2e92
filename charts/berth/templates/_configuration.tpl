{{- /* The controller's rules that relate two fields, which values.schema.json lacks. e2e/install/chart_values.py compares them with the controller. */}}
{{- define "berth.checkConfiguration" -}}
{{- $queue := .queue | default dict }}
{{- if and (eq (lower (toString $queue.moves)) "enabled") (eq (lower (toString $queue.reservations)) "never") }}
{{- fail "configuration.queue.moves: expected never, because queue.reservations is never" }}
{{- end }}
{{- if and $queue.guarantees $queue.ownerLabel }}
{{- fail "configuration.queue.ownerLabel: expected none beside guarantees, because any user can set a label" }}
{{- end }}
{{- $capacity := .capacity | default dict }}
{{- if and (not (kindIs "invalid" $capacity.lostWorkHours)) (kindIs "invalid" $capacity.jobsResume) }}
{{- fail "configuration.capacity.jobsResume: expected a choice beside lostWorkHours: `jobsResume: true` if every job with retries resumes from checkpoints, otherwise `jobsResume: false`" }}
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
{{- $isLimited := not (empty .limits) }}
{{- range list .maxNodes .maxUSDPerHour $capacity.maxUSDPerHour $capacity.maxUSDPerMonth }}{{ if not (kindIs "invalid" .) }}{{ $isLimited = true }}{{ end }}{{ end }}
{{- if and $providers (has (first $providers) (list "ec2Fleet" "nodeClaims")) (not $isLimited) }}
{{- fail (printf "%s.maxNodes: expected a limit, because pool %s buys machines: add a line such as `maxNodes: 8`, `limits: {nvidia.com/gpu: 64}` or `maxUSDPerHour: 100`" $path .name) }}
{{- end }}
{{- if and $providers (has (first $providers) (list "ec2Fleet" "autoScalingGroups" "eksNodegroups")) (not $.aws) }}
{{- fail (printf "configuration.aws: expected clusterName, which the pool %s requires" .name) }}
{{- end }}
{{- end }}
{{- end }}
