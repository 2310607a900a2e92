{{- $history := include "berth.historyClaim" . -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: berth
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: berth
spec:
  {{- if $history }}
  # The history has one writer, and its volume one node.
  replicas: 1
  strategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  {{- else }}
  # Every replica watches and plans, one acts; the other is there within a lease (15 s).
  replicas: {{ .Values.replicas }}
  {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/name: berth
  template:
    metadata:
      annotations:
        {{- /* The controller checks its right to suspend Jobs only at its start. */}}
        {{- $suspendJobs := ternary (toString .Values.suspendJobs) "" (kindIs "bool" .Values.suspendJobs) }}
        {{- $checksum := dict "checksum/configuration" (print (toYaml .Values.configuration) $suspendJobs | sha256sum) }}
        {{- merge $checksum (.Values.podAnnotations | default dict) | toYaml | nindent 8 }}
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
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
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
            {{- /* Also beside berth-webhook, so that turning the history off lets no pod pass. */}}
            # The kubelet's port, because the firewalls of managed control planes let it through.
            - --webhook-listen=:10250
            {{- end }}
            {{- if .Values.dryRun }}
            - --dry-run
            {{- end }}
            {{- if $history }}
            - --history-dir=/var/lib/berth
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
            - name: configuration
              mountPath: /etc/berth
              readOnly: true
            {{- if .Values.extender.tlsSecret }}
            - name: extender-tls
              mountPath: /etc/berth-extender
              readOnly: true
            {{- end }}
            {{- if $history }}
            - name: history
              mountPath: /var/lib/berth
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: configuration
          configMap:
            name: berth
        {{- if .Values.extender.tlsSecret }}
        - name: extender-tls
          secret:
            secretName: {{ .Values.extender.tlsSecret }}
        {{- end }}
        {{- with $history }}
        - name: history
          persistentVolumeClaim:
            claimName: {{ quote . }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: berth
