{{- /* "true" if the pages need authorization. With `pageAccess: auto`, an upgrade keeps what the installed Deployment has. */ -}}
{{- define "berth.authorizesPages" }}
{{- $access := .Values.pageAccess | default "auto" }}
{{- if ne $access "auto" }}
{{- if eq $access "authorized" }}true{{ end }}
{{- else if not .Release.IsUpgrade }}true
{{- else }}
{{- $installed := lookup "apps/v1" "Deployment" .Release.Namespace "berth" }}
{{- /* Without a Deployment, the installation has failed or is only rendered. */ -}}
{{- if or (not $installed) (contains "--authorize-pages" (toJson $installed.spec)) }}true{{ end }}
{{- end }}
{{- end }}
