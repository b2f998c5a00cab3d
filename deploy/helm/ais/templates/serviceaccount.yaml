{{- if (.Values.vault).address }}
# It has no permissions in Kubernetes, and only identifies the nodes to Vault.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "ais.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
