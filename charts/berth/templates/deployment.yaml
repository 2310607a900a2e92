apiVersion: apps/v1
kind: Deployment
metadata:
  name: berth
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: berth
spec:
  # Every replica watches and plans, one acts; the other is there within a lease (15 s).
  replicas: {{ .Values.replicas }}
  # A controller stops only when its successor is ready, so a refused setting replaces none.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels:
      app.kubernetes.io/name: berth
  template:
    metadata:
      annotations:
        {{- /* The controller checks the rights of take-backs only at its start. */}}
        {{- $suspendJobs := ternary (toString .Values.suspendJobs) "" (kindIs "bool" .Values.suspendJobs) }}
        {{- $passBudgets := ternary (print "passBudgets=" .Values.passBudgets) "" (kindIs "bool" .Values.passBudgets) }}
        {{- $checksum := dict "checksum/configuration" (print (toYaml .Values.configuration) $suspendJobs $passBudgets | sha256sum) }}
        {{- /* Each pod carries its configuration. With the ConfigMap, an old pod that restarts would read the new one. */}}
        {{- $configuration := dict "berth.yaml" (print (toYaml .Values.configuration) "\n") }}
        {{- merge $checksum $configuration (.Values.podAnnotations | default dict) | toYaml | nindent 8 }}
      labels:
        {{- include "berth.podLabels" (list . "berth") | nindent 8 }}
    spec:
      serviceAccountName: berth
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations:
        {{- with .Values.tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        # If both replicas are on a dead node, replace them sooner than after the usual five minutes.
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      terminationGracePeriodSeconds: 30
      {{- with include "berth.affinity" . | fromJson }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        {{- include "berth.podSecurityContext" . | nindent 8 }}
      containers:
        - name: controller
          image: {{ include "berth.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - controller
            - --config=/etc/berth/berth.yaml
            - --http-listen=:8080
            - --store-history
            {{- if include "berth.authorizesPages" . }}
            - --authorize-pages
            {{- end }}
            {{- if .Values.extender.enabled }}
            - --extender-listen=:8443
            {{- if .Values.extender.tlsSecret }}
            - --extender-tls=/etc/berth-extender
            {{- end }}
            {{- end }}
            {{- if eq (include "berth.gating" .) "webhook" }}
            # The kubelet's port, because the firewalls of managed control planes let it through.
            - --webhook-listen=:10250
            {{- end }}
            {{- if .Values.dryRun }}
            - --dry-run
            {{- end }}
          {{- with .Values.env }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - name: http
              containerPort: 8080
            {{- if .Values.extender.enabled }}
            - name: extender
              containerPort: 8443
            {{- end }}
            {{- if eq (include "berth.gating" .) "webhook" }}
            - name: webhook
              containerPort: 10250
            {{- end }}
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
            initialDelaySeconds: 10
          # Serves until the Service has dropped this pod. A call of the webhook that fails lets a pod pass without the gate.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: own-configuration
              mountPath: /etc/berth
              readOnly: true
            {{- if .Values.extender.tlsSecret }}
            - name: extender-tls
              mountPath: /etc/berth-extender
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: own-configuration
          downwardAPI:
            items:
              - path: berth.yaml
                fieldRef: {fieldPath: "metadata.annotations['berth.yaml']"}
        {{- if .Values.extender.tlsSecret }}
        - name: extender-tls
          secret:
            secretName: {{ .Values.extender.tlsSecret }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          # Counting the old pods of a rollout could put both new ones on one node.
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: berth
