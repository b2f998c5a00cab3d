{{/* The parts of a pod that runs the CLI with the root key. */}}

{{- define "ais.client.pod" -}}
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
{{- end -}}

{{- define "ais.client.container" -}}
image: {{ include "ais.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
env:
  - {name: AIS_ENDPOINT, value: "{{ if .Values.tls.existingSecret }}https{{ else }}http{{ end }}://{{ include "ais.service" . }}:{{ .Values.service.port }}"}
  - {name: AIS_ACCESS_KEY_FILE, value: /etc/ais/auth/root-access-key}
  - {name: AIS_SECRET_KEY_FILE, value: /etc/ais/auth/root-secret-key}
  {{- if .Values.tls.existingSecret }}
  - {name: SSL_CERT_DIR, value: /etc/ais/trusted}
  {{- end }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}

{{- define "ais.client.mounts" -}}
- {name: auth, mountPath: /etc/ais/auth, readOnly: true}
{{- if .Values.tls.existingSecret }}
- {name: trusted, mountPath: /etc/ais/trusted, readOnly: true}
{{- end }}
{{- end -}}

{{- define "ais.client.volumes" -}}
- name: auth
  secret:
    secretName: {{ .Values.auth.existingSecret | default (include "ais.name" .) | quote }}
    defaultMode: 288
    {{- if .keyOptional }}
    optional: true
    {{- end }}
    items: [{key: root-access-key, path: root-access-key}, {key: root-secret-key, path: root-secret-key}]
{{- with .Values.tls.existingSecret }}
- name: trusted
  secret:
    secretName: {{ quote . }}
    defaultMode: 288
    optional: true # not every issuer adds ca.crt
    items: [{key: tls.crt, path: tls.crt}, {key: ca.crt, path: ca.crt}]
{{- end }}
{{- end -}}
