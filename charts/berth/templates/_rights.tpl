{{- /* The optional rights that a configuration needs, as a JSON object with the names of their values as keys. */}}
{{- define "berth.neededRights" -}}
{{- $needed := dict }}
{{- if .ownedDeviceDrivers }}{{ $_ := set $needed "allocateDevices" true }}{{ end }}
{{- if kindIs "string" .pools }}
{{- range list "buyNodes" "nodeClaims" "clusterAPI" "provisioningRequests" }}{{ $_ := set $needed . true }}{{ end }}
{{- else if kindIs "slice" .pools }}
{{- range .pools }}
{{- /* An installed configuration may be one that the schema never checked. */}}
{{- if and (kindIs "map" .) (kindIs "map" .provider) }}
{{- $_ := set $needed "buyNodes" true }}
{{- range $name, $settings := pick .provider "nodeClaims" "clusterAPI" "provisioningRequests" }}
{{- if $settings }}{{ $_ := set $needed $name true }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $needed }}
{{- end }}

{{- /*
The optional rights that the release gets, as a JSON object of booleans. A value that is true or false decides. Otherwise the configuration does,
except that an upgrade does not grant a right that the installed release needs and lacks: it would start to buy nodes unasked.
*/}}
{{- define "berth.rights" -}}
{{- $needed := include "berth.neededRights" .Values.configuration | fromJson }}
{{- $neededBefore := dict }}
{{- if and $needed .Release.IsUpgrade }}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace "berth" | dig "data" "berth.yaml" "{}" | fromYaml }}
{{- $neededBefore = include "berth.neededRights" $installed | fromJson }}
{{- end }}
{{- $roles := dict "buyNodes" "buy-nodes" "allocateDevices" "allocate-devices" "nodeClaims" "node-claims" "clusterAPI" "cluster-api" "provisioningRequests" "provisioning-requests" }}
{{- /* The machines of a removed pool can be deleted only with the rights of its provider. */}}
{{- $hasMachines := false }}
{{- if .Release.IsUpgrade }}
{{- range (lookup "v1" "ConfigMap" .Release.Namespace "").items }}
{{- if dig "metadata" "labels" "berth.dev/launch-claim" "" . }}{{ $hasMachines = true }}{{ end }}
{{- end }}
{{- end }}
{{- $rights := dict }}
{{- $lacked := dict }}
{{- /* The rights of providers come last, because they are of no use without `buyNodes`. */}}
{{- range $name := list "buyNodes" "allocateDevices" "nodeClaims" "clusterAPI" "provisioningRequests" }}
{{- $isOfProvider := not (has $name (list "buyNodes" "allocateDevices")) }}
{{- if and (hasKey $neededBefore $name) (not (and $isOfProvider $lacked.buyNodes)) }}
{{- $_ := set $lacked $name (not (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" (print "berth-" (get $roles $name)))) }}
{{- end }}
{{- $value := get $.Values $name }}
{{- if not (kindIs "bool" $value) }}
{{- $value = and (hasKey $needed $name) (not (get $lacked $name)) }}
{{- if and $hasMachines (not $value) (ne $name "allocateDevices") }}
{{- $value = not (empty (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" (print "berth-" (get $roles $name)))) }}
{{- end }}
{{- $value = and $value (or (not $isOfProvider) $rights.buyNodes) }}
{{- end }}
{{- $_ := set $rights $name $value }}
{{- end }}
{{- /* These rights buy nothing, so an upgrade grants them too. */}}
{{- $hasGuarantees := not (empty (dig "guarantees" nil (dig "queue" nil (.Values.configuration | default dict) | default dict))) }}
{{- $_ := set $rights "passBudgets" (ternary .Values.passBudgets $hasGuarantees (kindIs "bool" .Values.passBudgets)) }}
{{- $_ := set $rights "suspendJobs" (ternary .Values.suspendJobs true (kindIs "bool" .Values.suspendJobs)) }}
{{- toJson $rights }}
{{- end }}
