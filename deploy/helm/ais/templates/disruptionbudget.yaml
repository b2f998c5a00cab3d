apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "ais.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
spec:
  # Two missing nodes can take the quorum, or both replicas of a bucket with two copies.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "ais.selector" . | nindent 6 }}
