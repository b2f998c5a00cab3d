{{- $disks := until (int .Values.persistence.data.count) -}}
{{- /* helm upgrade --reuse-values from an older chart has no persistence.capacity. */ -}}
{{- $capacity := until (int (dig "capacity" "count" 0 .Values.persistence)) -}}
{{- $vault := .Values.vault | default dict -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "ais.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "ais.name" . }}-nodes
  replicas: {{ .Values.replicas }}
  # No pod is ready without a quorum, so the pods must start together.
  podManagementPolicy: Parallel
  minReadySeconds: {{ .Values.minReadySeconds }}
  # With Parallel, a RollingUpdate deletes its first pod even while another is down. See rollout.yaml and preflight.yaml.
  updateStrategy:
    type: {{ eq (include "ais.strategy" .) "Native" | ternary "RollingUpdate" "OnDelete" }}
  selector:
    matchLabels: {{- include "ais.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "ais.selector" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      {{- if $vault.address }}
      serviceAccountName: {{ include "ais.name" . }}
      {{- end }}
      # Service links would add variables that begin with AIS_.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.podAntiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "ais.selector" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "ais.selector" . | nindent 20 }}
          {{- end }}
      containers:
        - name: ais
          image: {{ include "ais.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - node
            - --advertise=$(POD_NAME).{{ include "ais.domain" . }}
            - --bootstrap={{ include "ais.bootstrap" . }}
            {{- range $disks }}
            - --mountpath=/srv/ais/data{{ . }}
            {{- end }}
            {{- range $capacity }}
            - --capacity-mountpath=/srv/ais/capacity{{ . }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - {name: AIS_LOG_FORMAT, value: json}
            - {name: AIS_CLUSTER_SECRET_FILE, value: /etc/ais/auth/cluster-secret}
            - {name: AIS_ROOT_ACCESS_KEY_FILE, value: /etc/ais/auth/root-access-key}
            - {name: AIS_ROOT_SECRET_KEY_FILE, value: /etc/ais/auth/root-secret-key}
            {{- if .Values.metrics.existingSecret }}
            - {name: AIS_METRICS_TOKEN_FILE, value: /etc/ais/metrics/metrics-token}
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            - {name: AIS_TLS_CERT, value: /etc/ais/tls/tls.crt}
            - {name: AIS_TLS_KEY, value: /etc/ais/tls/tls.key}
            {{- end }}
            {{- if .Values.iscsi.enabled }}
            - {name: AIS_ISCSI_PORTAL, value: "0.0.0.0:3260"}
            - {name: AIS_ISCSI_ACCESS, value: "0.0.0.0:3261"}
            - {name: AIS_ISCSI_ADVERTISE, value: "{{ include "ais.service" . }}:3260"}
            {{- end }}
            {{- if $vault.address }}
            - {name: AIS_VAULT_ADDRESS, value: {{ quote $vault.address }}}
            - {name: AIS_VAULT_KUBERNETES_ROLE, value: {{ required "vault.address needs vault.role" $vault.role | quote }}}
            - {name: AIS_VAULT_KUBERNETES_TOKEN_FILE, value: /etc/ais/vault/token}
            {{- if $vault.caSecret }}
            - {name: AIS_VAULT_CA_FILE, value: /etc/ais/vault/ca.crt}
            {{- end }}
            {{- range $name, $path := dict "NAMESPACE" $vault.namespace "TRANSIT_MOUNT" $vault.transitMount "AUTH_MOUNT" $vault.authMount }}
            {{- if $path }}
            - {name: AIS_VAULT_{{ $name }}, value: {{ quote $path }}}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: s3, containerPort: 8080}
            - {name: cluster, containerPort: 8081}
            - {name: gossip-tcp, containerPort: 8082}
            - {name: gossip-udp, containerPort: 8082, protocol: UDP}
            - {name: admin, containerPort: 8083}
            {{- if .Values.iscsi.enabled }}
            - {name: iscsi-portal, containerPort: 3260}
            - {name: iscsi-access, containerPort: 3261}
            {{- end }}
          # /healthz answers during recovery and without a quorum, so neither causes a restart.
          livenessProbe:
            httpGet: {path: /healthz, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A pod that has returned uses the disruption budget until redundancy is restored.
          readinessProbe:
            httpGet: {path: "/readyz?repaired", port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          # SIGTERM closes the S3 port at once, so first let the Service stop routing to this pod.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: state, mountPath: /var/lib/ais}
            {{- range $disks }}
            - {name: data{{ . }}, mountPath: /srv/ais/data{{ . }}}
            {{- end }}
            {{- range $capacity }}
            - {name: capacity{{ . }}, mountPath: /srv/ais/capacity{{ . }}}
            {{- end }}
            - {name: auth, mountPath: /etc/ais/auth, readOnly: true}
            {{- if .Values.metrics.existingSecret }}
            - {name: metrics, mountPath: /etc/ais/metrics, readOnly: true}
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            - {name: tls, mountPath: /etc/ais/tls, readOnly: true}
            {{- end }}
            {{- if $vault.address }}
            - {name: vault, mountPath: /etc/ais/vault, readOnly: true}
            {{- end }}
      volumes:
        - name: auth
          secret: {secretName: {{ .Values.auth.existingSecret | default (include "ais.name" .) | quote }}, defaultMode: 288} # 0440
        {{- with .Values.metrics.existingSecret }}
        - name: metrics
          secret: {secretName: {{ quote . }}, defaultMode: 288}
        {{- end }}
        {{- with .Values.tls.existingSecret }}
        - name: tls
          secret: {secretName: {{ quote . }}, defaultMode: 288}
        {{- end }}
        {{- if $vault.address }}
        - name: vault
          projected:
            defaultMode: 288
            sources:
              - serviceAccountToken: {path: token, audience: {{ $vault.audience | default "vault" | quote }}, expirationSeconds: 3600}
              {{- with $vault.caSecret }}
              - secret: {name: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
              {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: state}
      spec: {{- include "ais.claim" .Values.persistence.state | nindent 8 }}
    {{- range $disks }}
    - metadata: {name: data{{ . }}}
      spec: {{- include "ais.claim" $.Values.persistence.data | nindent 8 }}
    {{- end }}
    {{- range $capacity }}
    - metadata: {name: capacity{{ . }}}
      spec: {{- include "ais.claim" $.Values.persistence.capacity | nindent 8 }}
    {{- end }}
