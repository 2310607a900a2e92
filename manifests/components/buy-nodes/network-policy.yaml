apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: berth-buy-nodes
  namespace: berth-system
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: berth
  policyTypes: [Egress]
  egress:
    # AWS's credentials: EKS Pod Identity (.23) and the instance metadata service (.254).
    - to:
        - ipBlock: {cidr: 169.254.170.23/32}
        - ipBlock: {cidr: 169.254.169.254/32}
        - ipBlock: {cidr: "fd00:ec2::23/128"}
        - ipBlock: {cidr: "fd00:ec2::254/128"}
      ports:
        - port: 80
