apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "ais.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
spec:
  # With the default of two copies, two missing nodes make some objects unreadable.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "ais.selector" . | nindent 6 }}
