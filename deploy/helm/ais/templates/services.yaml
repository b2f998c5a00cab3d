apiVersion: v1
kind: Service
metadata:
  name: {{ include "ais.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "ais.selector" . | nindent 4 }}
  ports:
    - {name: s3, port: {{ .Values.service.port }}, targetPort: s3}
    {{- if .Values.iscsi.enabled }}
    - {name: iscsi, port: 3260, targetPort: iscsi-portal}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ais.name" . }}-nodes
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # A node becomes ready only after it has reached its peers by name.
  publishNotReadyAddresses: true
  selector: {{- include "ais.selector" . | nindent 4 }}
  ports:
    - {name: s3, port: 8080, targetPort: s3}
    - {name: admin, port: 8083, targetPort: admin}
