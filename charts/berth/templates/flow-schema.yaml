{{- /* `helm upgrade --reuse-values` leaves out the default of a new value. A dry run has no Lease. */ -}}
{{- if and (or .Values.flowSchema (not (hasKey .Values "flowSchema"))) (not .Values.dryRun) }}
# Without this, the Lease waits at the API server behind the slow calls of any other service account, and the leader loses it.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: berth-leader-election
spec:
  # As for the leader elections in kube-system.
  matchingPrecedence: 200
  priorityLevelConfiguration:
    name: leader-election
  distinguisherMethod:
    type: ByUser
  rules:
    - subjects:
        - kind: ServiceAccount
          serviceAccount:
            name: berth
            namespace: {{ .Release.Namespace }}
      resourceRules:
        - apiGroups: [coordination.k8s.io]
          resources: [leases]
          verbs: [get, create, update]
          namespaces:
            - {{ .Release.Namespace }}
{{- end }}
