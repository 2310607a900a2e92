# No selector matches the API server, which is often outside the cluster. The webhook reveals and changes nothing.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: berth-webhook
  namespace: berth-system
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: berth
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 10250
