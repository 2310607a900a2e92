{{- if .Values.networkPolicy }}
# In: the extender's port from where kube-scheduler runs, the pages from inside the cluster. Out: the API server and DNS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: berth
  namespace: {{ .Release.Namespace }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: berth
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
        - podSelector: {}
      ports:
        - port: 8443
    - from:
        - namespaceSelector: {}
      ports:
        - port: 8080
  egress:
    - ports:
        {{- /* `helm upgrade --reuse-values` from a release without this value brings none. */}}
        {{- range .Values.apiServerPorts | default (list 443 6443 8443 16443) }}
        - port: {{ . }}
        {{- end }}
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
    {{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
    # OpenShift's DNS pods listen on another port than their Service.
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: openshift-dns
      ports:
        - port: 5353
          protocol: UDP
        - port: 5353
          protocol: TCP
    {{- end }}
    {{- range .Values.env }}
    {{- if and .value (has (lower .name) (list "http_proxy" "https_proxy" "all_proxy")) }}
    # The proxy. Without a port, libcurl uses 1080, or 443 for an https:// proxy.
    - ports:
        - port: {{ regexFind ":[0-9]+/?$" .value | trimAll ":/" | default (ternary 443 1080 (hasPrefix "https:" .value)) }}
    {{- end }}
    {{- end }}
    {{- with .Values.configuration.prometheus }}
    # Prometheus inside the cluster: the port of its address, and those on which its pods usually listen.
    {{- $port := regexFind ":[0-9]+" (regexReplaceAll "^[A-Za-z]+://([^/@]*@)?" (.url | default "") "") | trimPrefix ":" | default "80" | int }}
    - to:
        - namespaceSelector: {}
      ports:
        {{- range uniq (list 80 9090 $port) }}
        - port: {{ . }}
        {{- end }}
    {{- end }}
    {{- if and .Values.configuration.aws (include "berth.rights" . | fromJson).buyNodes }}
    # AWS's credentials: EKS Pod Identity (.23) and the instance metadata service (.254).
    - to:
        - ipBlock: {cidr: 169.254.170.23/32}
        - ipBlock: {cidr: 169.254.169.254/32}
        - ipBlock: {cidr: "fd00:ec2::23/128"}
        - ipBlock: {cidr: "fd00:ec2::254/128"}
      ports:
        - port: 80
    {{- end }}
{{- end }}
