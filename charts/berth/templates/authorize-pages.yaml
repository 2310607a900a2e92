{{- if include "berth.authorizesPages" . }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-authorize-pages
rules:
  # Whose token a client of the pages has, and whether that user may list pods. The API server stores no review.
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-authorize-pages
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: berth-authorize-pages
subjects:
  - kind: ServiceAccount
    name: berth
    namespace: {{ .Release.Namespace }}
{{- end }}
