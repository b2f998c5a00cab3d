{{- if (.Values.apply).file }}
{{- $name := printf "%s-apply" (include "ais.name" .) }}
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
      {{- include "ais.client.pod" . | nindent 6 }}
      containers:
        - name: apply
          args:
            - apply
            - --file=/etc/ais/apply/cluster.yaml
            - --wait=10m
            - --prune={{ .Values.apply.prune }}
            - --resend-secrets={{ .Values.apply.resendSecrets }}
          {{- include "ais.client.container" . | nindent 10 }}
          {{- with .Values.apply.existingSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: file, mountPath: /etc/ais/apply, readOnly: true}
            {{- include "ais.client.mounts" . | nindent 12 }}
      volumes:
        - name: file
          secret: {secretName: {{ $name }}, defaultMode: 288} # 0440
        {{- include "ais.client.volumes" . | nindent 8 }}
{{- end }}
