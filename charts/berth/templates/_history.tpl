{{- /*
The spec of the claim `berth-history` as JSON, if this release has one. Helm would delete a claim that the chart no longer names, so it stays until the
user deletes it, whatever the values say. A new installation needs none. Tools that only render the chart cannot tell, and follow `history.persistent`.
*/}}
{{- define "berth.ownHistoryClaim" -}}
{{- $history := .Values.history | default dict }}
{{- if include "berth.runsHooks" . }}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace "berth-history" | default dict }}
{{- $isOwn := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $claim) .Release.Name }}
{{- if and $isOwn (not $claim.metadata.deletionTimestamp) }}{{ pick $claim.spec "accessModes" "resources" "storageClassName" | toJson }}{{ end }}
{{- else if and $history.persistent (not $history.existingClaim) }}
{{- $spec := dict "accessModes" (list "ReadWriteOnce") "resources" (dict "requests" (dict "storage" "1Gi")) }}
{{- with $history.storageClass }}{{ $_ := set $spec "storageClassName" . }}{{ end }}
{{- toJson $spec }}
{{- end }}
{{- end }}

{{- /* The PersistentVolumeClaim with a history to import. Empty if there is none. */}}
{{- define "berth.historyClaim" -}}
{{- (.Values.history).existingClaim | default (and (include "berth.ownHistoryClaim" .) "berth-history") }}
{{- end }}

{{- define "berth.importPod" -}}
metadata:
  labels:
    {{- include "berth.podLabels" (list . "berth-import-history") | nindent 4 }}
spec:
  restartPolicy: Never
  serviceAccountName: berth
  {{- include "berth.helperPodSpec" . | trim | nindent 2 }}
  containers:
    - name: import
      image: {{ include "berth.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args:
        - import-history
        - --history-dir=/var/lib/berth
        - --namespace={{ .Release.Namespace }}
      {{- with .Values.env }}
      env:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      resources:
        {{- toYaml .Values.resources | nindent 8 }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      volumeMounts:
        - {name: history, mountPath: /var/lib/berth, readOnly: true}
  volumes:
    - name: history
      persistentVolumeClaim:
        claimName: {{ include "berth.historyClaim" . | quote }}
{{- end }}
