{{/* The StatefulSet as it runs now, in JSON. It is empty before the installation, and for 'helm template'. */}}
{{- define "ais.installed" -}}
{{- lookup "apps/v1" "StatefulSet" .Release.Namespace (include "ais.name" .) | toJson -}}
{{- end -}}

{{/*
Managed, Native or OnDelete. RollingUpdate leaves a StatefulSet with Kubernetes' own rolling update as it is, because
its deployer may have no right to create a Role, and may watch it with 'kubectl rollout status'.
*/}}
{{- define "ais.strategy" -}}
{{- if ne .Values.updateStrategy "RollingUpdate" -}}
{{- .Values.updateStrategy -}}
{{- else if include "ais.installed" . | fromJson | dig "spec" "updateStrategy" "type" "" | eq "RollingUpdate" -}}
Native
{{- else -}}
Managed
{{- end -}}
{{- end -}}
