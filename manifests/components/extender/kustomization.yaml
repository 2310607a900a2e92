# Serves the extender over TLS. The secret berth-extender-tls holds tls.crt and tls.key for berth.berth-system.svc, and ca.crt, whose
# clients are let in.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      kind: Deployment
      name: berth
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --extender-listen=:8443
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --extender-tls=/etc/berth-extender
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: extender, containerPort: 8443}
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: {name: extender-tls, mountPath: /etc/berth-extender, readOnly: true}
      - op: add
        path: /spec/template/spec/volumes/-
        value: {name: extender-tls, secret: {secretName: berth-extender-tls}}
  - target:
      kind: Service
      name: berth
    patch: |-
      - op: add
        path: /spec/sessionAffinity
        value: ClientIP
      - op: add
        path: /spec/ports/-
        value: {name: extender, port: 8443, targetPort: extender}
