{{- /* What the chart's pods have in common. `helm upgrade --reuse-values` from an earlier release brings none of the newer values. */}}

{{- /*
The digest of a published chart's image, unless the values name another image. `make release` writes it into Chart.yaml, because as a value it would
override `image.tag`, and `--reuse-values` would keep the old image under a new chart.
*/}}
{{- define "berth.publishedDigest" -}}
{{- if not (or .Values.image.digest .Values.image.tag) }}{{ index .Chart.Annotations "berth.dev/image-digest" }}{{ end }}
{{- end }}

{{- define "berth.image" -}}
{{- if .Values.image.digest }}{{ .Values.image.repository }}@{{ .Values.image.digest }}
{{- else }}{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with include "berth.publishedDigest" . }}@{{ . }}{{ end }}
{{- end }}
{{- end }}

{{- /* `affinity` as JSON. With the published image, each of its required node terms also selects that image's architectures. */}}
{{- define "berth.affinity" -}}
{{- $affinity := .Values.affinity | default dict | deepCopy }}
{{- if include "berth.publishedDigest" . }}
{{- $architectures := index .Chart.Annotations "berth.dev/image-architectures" | splitList "," }}
{{- $rule := dict "key" "kubernetes.io/arch" "operator" "In" "values" $architectures }}
{{- $nodes := $affinity.nodeAffinity | default dict }}
{{- $terms := ($nodes.requiredDuringSchedulingIgnoredDuringExecution).nodeSelectorTerms | default (list dict) }}
{{- range $terms }}{{ $_ := set . "matchExpressions" (append (.matchExpressions | default list) $rule) }}{{ end }}
{{- $_ := set $nodes "requiredDuringSchedulingIgnoredDuringExecution" (dict "nodeSelectorTerms" $terms) }}
{{- $_ := set $affinity "nodeAffinity" $nodes }}
{{- end }}
{{- toJson $affinity }}
{{- end }}

{{- /* Takes a list of the chart's context and the pod's name label, which `podLabels` cannot replace. */}}
{{- define "berth.podLabels" -}}
{{ merge (dict "app.kubernetes.io/name" (last .)) ((first .).Values.podLabels | default dict) | toYaml }}
{{- end }}

{{- /* No user: the image has a numeric one, and OpenShift assigns its own. */}}
{{- define "berth.podSecurityContext" -}}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- /* A new volume belongs to root. OpenShift assigns a group by itself. */}}
{{- if and (include "berth.historyClaim" .) (not (.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}{{ $_ := set $context "fsGroup" 65532 }}{{ end }}
{{- range $key, $value := .Values.podSecurityContext }}{{ $_ := set $context $key $value }}{{ end }}
{{- toYaml $context }}
{{- end }}

{{- /* Where and as whom the pods beside the controller run. The pod affinity of the values is only for the controller. */}}
{{- define "berth.helperPodSpec" -}}
{{- with .Values.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with (include "berth.affinity" . | fromJson).nodeAffinity }}
affinity:
  nodeAffinity:
    {{- toYaml . | nindent 4 }}
{{- end }}
securityContext:
  {{- include "berth.podSecurityContext" . | nindent 2 }}
{{- end }}

{{- /*
"true" if Helm will run the hooks. `helm template` has no cluster to look up, and kubectl would start a printed hook at once. Whoever may grant the
controller's role may list namespaces.
*/}}
{{- define "berth.runsHooks" -}}
{{- if lookup "v1" "Namespace" "" "" }}true{{ end }}
{{- end }}
