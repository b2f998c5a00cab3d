{{/* Leaves room for the suffixes of the headless Service and of the StatefulSet's revision label. */}}
{{- define "ais.name" -}}
{{- ternary .Release.Name (printf "%s-ais" .Release.Name) (contains "ais" .Release.Name) | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{/* The DNS domain of the pods. */}}
{{- define "ais.domain" -}}
{{ include "ais.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* The DNS name of the Service for clients. */}}
{{- define "ais.service" -}}
{{ include "ais.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "ais.image" -}}
{{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
{{- end -}}

{{- define "ais.selector" -}}
app.kubernetes.io/name: ais
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "ais.labels" -}}
{{ include "ais.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{/* The first three pods found the cluster. Later pods join through them. */}}
{{- define "ais.bootstrap" -}}
{{- $founders := list -}}
{{- range until (int (min .Values.replicas 3)) -}}
{{- $founders = append $founders (printf "%s-%d.%s:8080" (include "ais.name" $) . (include "ais.domain" $)) -}}
{{- end -}}
{{- join "," $founders -}}
{{- end -}}

{{- define "ais.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .storageClass }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests:
    storage: {{ .size }}
{{- end -}}
