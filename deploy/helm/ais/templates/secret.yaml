{{- with .Values.auth }}
{{- if not .existingSecret }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "ais.name" $ }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "ais.labels" $ | nindent 4 }}
  annotations:
    # The volumes outlive the release, and the cluster secret is needed to use them again.
    helm.sh/resource-policy: keep
data:
  cluster-secret: {{ required "set auth.existingSecret or auth.clusterSecret" .clusterSecret | b64enc | quote }}
  root-access-key: {{ required "set auth.existingSecret or auth.rootAccessKey" .rootAccessKey | b64enc | quote }}
  root-secret-key: {{ required "set auth.existingSecret or auth.rootSecretKey" .rootSecretKey | b64enc | quote }}
{{- else if or .clusterSecret .rootAccessKey .rootSecretKey }}
{{- fail "set either auth.existingSecret or the other auth values, not both" }}
{{- end }}
{{- end }}
