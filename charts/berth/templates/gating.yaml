{{- $gating := include "berth.gating" . }}
{{- $rules := list }}
{{- if .Values.holdGangs }}
{{- $rules = append $rules (dict "name" "hold-gangs" "condition" "is-gang-member") }}
{{- else if .Values.kueue }}
{{- $uses := "has(object.metadata.annotations) && object.metadata.annotations.exists(key, key == 'autoscaling.x-k8s.io/provisioning-class-name' && object.metadata.annotations[key] == 'berth.dev')" }}
{{- $rules = append $rules (dict "name" "kueue" "condition" "uses-a-request-to-berth" "expression" $uses) }}
{{- end }}
{{- if .Values.packGPUs }}
{{- $rules = append $rules (dict "name" "pack-gpus" "condition" "is-not-of-a-daemon-set" "namespaces" .Values.packNamespaces "excluded" .Values.packExcludedNamespaces) }}
{{- end }}
{{- if eq $gating "webhook" }}
# The pods that serve the webhook add their certificate authorities as caBundle.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: berth
  annotations:
    # Otherwise AKS edits each namespaceSelector, and the next server-side apply conflicts with that.
    admissions.enforcer/disabled: "true"
webhooks:
  {{- range $rules }}
  - name: {{ .name }}.berth.dev
    # While no replica answers, pods get no gate and go to kube-scheduler.
    failurePolicy: Ignore
    timeoutSeconds: 5
    reinvocationPolicy: IfNeeded
    sideEffects: None
    admissionReviewVersions: [v1]
    clientConfig:
      service: {namespace: {{ $.Release.Namespace | quote }}, name: berth, port: 9443}
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
    namespaceSelector:
      {{- include "berth.gatedNamespaces" (list $ .) | trim | nindent 6 }}
    matchConditions:
      {{- include "berth.gateConditions" (list $ .) | trim | nindent 6 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-webhook
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [berth]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-webhook
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-webhook
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
{{- if .Values.networkPolicy }}
---
# No selector matches the API server, which is often outside the cluster. The webhook reveals and changes nothing.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: berth-webhook
  namespace: {{ .Release.Namespace }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: berth
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 10250
{{- end }}
{{- else if $gating }}
{{- range $rules }}
---
apiVersion: {{ $gating }}
kind: MutatingAdmissionPolicy
metadata:
  name: berth-{{ .name }}
spec:
  # A pod that the policy fails on is let through ungated rather than refused.
  failurePolicy: Ignore
  reinvocationPolicy: IfNeeded
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
  matchConditions:
    {{- include "berth.gateConditions" (list $ .) | trim | nindent 4 }}
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >-
          Object{spec: Object.spec{schedulingGates: [Object.spec.schedulingGates{name: "{{ include "berth.gate" $ }}"}]}}
---
apiVersion: {{ $gating }}
kind: MutatingAdmissionPolicyBinding
metadata:
  name: berth-{{ .name }}
spec:
  policyName: berth-{{ .name }}
  matchResources:
    namespaceSelector:
      {{- include "berth.gatedNamespaces" (list $ .) | trim | nindent 6 }}
{{- end }}
{{- end }}
