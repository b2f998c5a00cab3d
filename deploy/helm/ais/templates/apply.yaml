{{- if (.Values.apply).file }}
{{- $name := printf "%s-apply" (include "ais.name" .) }}
{{- $scheme := ternary "http" "https" (empty .Values.tls.existingSecret) }}
# A Secret, because the file may have secrets in it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
data:
  cluster.yaml: {{ .Values.apply.file | b64enc | quote }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    # The last job stays, for its log.
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: 2
  activeDeadlineSeconds: 1800
  template:
    metadata:
      # Not the labels of the nodes, which the Services select.
      labels:
        app.kubernetes.io/name: ais-apply
        app.kubernetes.io/instance: {{ quote .Release.Name }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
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
      containers:
        - name: apply
          image: {{ include "ais.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - apply
            - --file=/etc/ais/apply/cluster.yaml
            - --wait=10m
            - --prune={{ .Values.apply.prune }}
            - --resend-secrets={{ .Values.apply.resendSecrets }}
          env:
            - {name: AIS_ENDPOINT, value: "{{ $scheme }}://{{ include "ais.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:{{ .Values.service.port }}"}
            - {name: AIS_ACCESS_KEY_FILE, value: /etc/ais/auth/root-access-key}
            - {name: AIS_SECRET_KEY_FILE, value: /etc/ais/auth/root-secret-key}
            {{- if .Values.tls.existingSecret }}
            - {name: SSL_CERT_DIR, value: /etc/ais/trusted}
            {{- end }}
          {{- with .Values.apply.existingSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: file, mountPath: /etc/ais/apply, readOnly: true}
            - {name: auth, mountPath: /etc/ais/auth, readOnly: true}
            {{- if .Values.tls.existingSecret }}
            - {name: trusted, mountPath: /etc/ais/trusted, readOnly: true}
            {{- end }}
      volumes:
        - name: file
          secret: {secretName: {{ $name }}, defaultMode: 288} # 0440
        - name: auth
          secret:
            secretName: {{ .Values.auth.existingSecret | default (include "ais.name" .) | quote }}
            defaultMode: 288
            items: [{key: root-access-key, path: root-access-key}, {key: root-secret-key, path: root-secret-key}]
        {{- with .Values.tls.existingSecret }}
        - name: trusted
          secret:
            secretName: {{ quote . }}
            defaultMode: 288
            optional: true # not every issuer adds ca.crt
            items: [{key: tls.crt, path: tls.crt}, {key: ca.crt, path: ca.crt}]
        {{- end }}
{{- end }}
