{{- define "ais.preflight.spec" -}}
backoffLimit: 0
activeDeadlineSeconds: 1800
template:
  metadata:
    labels:
      app.kubernetes.io/name: ais-preflight
      app.kubernetes.io/instance: {{ quote .Release.Name }}
  spec:
    restartPolicy: Never
    automountServiceAccountToken: false
    {{- include "ais.client.pod" . | nindent 4 }}
    containers:
      - name: preflight
        args:
          - cluster
          - preflight
          - {{ include "ais.name" . }}
          - --replicas={{ int .Values.replicas }}
          - --restart={{ eq (include "ais.strategy" .) "Native" }}
          - --if-reachable={{ not .lowering }}
        {{- include "ais.client.container" . | nindent 8 }}
        resources:
          requests: {cpu: 10m, memory: 64Mi}
          limits: {memory: 256Mi}
        volumeMounts: {{- include "ais.client.mounts" . | nindent 10 }}
    volumes: {{- include "ais.client.volumes" . | nindent 6 }}
{{- end -}}

{{- $installed := include "ais.installed" . | fromJson }}
{{- $pods := dig "spec" "replicas" 0 $installed | int }}
{{- $lowering := lt (int .Values.replicas) $pods }}
{{- $available := dig "status" "availableReplicas" 0 $installed | int }}
{{- $secondPod := and (eq (include "ais.strategy" .) "Native") (lt $available $pods) }}
{{- /* A rollback runs the hooks that were rendered for the revision to which it returns, so that hook is always there. */}}
{{- $events := list "rollback" }}
{{- if or (not $installed) $lowering $secondPod }}
{{- $events = append $events "upgrade" }}
{{- end }}
{{- range $event := $events }}
{{- $lowers := and $lowering (eq $event "upgrade") }}
{{- /* Argo CD runs the hook before a first installation too, when the Secret may not exist. */}}
{{- $spec := include "ais.preflight.spec" (dict "Values" $.Values "Release" $.Release "Chart" $.Chart "lowering" $lowers "keyOptional" true) }}
{{- /* Helm's error has the name. With the hash, 'helm template | kubectl apply' never changes a Job, which Kubernetes refuses. */}}
{{- $purpose := ternary "decommission-first" (printf "preflight-%s" $event) $lowers }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "ais.name" $ | trunc 36 | trimSuffix "-" }}-{{ $purpose }}-{{ sha256sum $spec | trunc 6 }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "ais.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: pre-{{ $event }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec: {{- $spec | nindent 2 }}
{{- end }}
