{{- if eq (include "ais.strategy" .) "Managed" }}
{{- $set := include "ais.name" . }}
{{- $name := printf "%s-rollout" $set }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
{{- $pods := list }}
{{- range until (int .Values.replicas) }}
{{- $pods = append $pods (printf "%s-%d" $set .) }}
{{- end }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get], resourceNames: [{{ $set }}]}
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [pods], verbs: [delete], resourceNames: {{ toJson $pods }}}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create], resourceNames: {{ toJson $pods }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "ais.labels" . | nindent 4 }}
spec:
  replicas: 1
  # The old pod must not go on to roll out an image that does not even start.
  strategy: {type: Recreate}
  progressDeadlineSeconds: 604800
  selector:
    matchLabels:
      app.kubernetes.io/name: ais-rollout
      app.kubernetes.io/instance: {{ quote .Release.Name }}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ais-rollout
        app.kubernetes.io/instance: {{ quote .Release.Name }}
      annotations:
        # Each change of the nodes starts a new pod, which is ready when they all are. 'helm --wait' waits for that.
        checksum/nodes: {{ include (print .Template.BasePath "/statefulset.yaml") . | sha256sum | quote }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "ais.client.pod" . | nindent 6 }}
      containers:
        - name: rollout
          args: [cluster, rollout, {{ $set }}, "--listen=:8083"]
          {{- include "ais.client.container" . | nindent 10 }}
          ports:
            - {name: probe, containerPort: 8083}
          readinessProbe:
            httpGet: {path: /readyz, port: probe}
            # Helm changes the StatefulSet after this Deployment.
            initialDelaySeconds: 5
            periodSeconds: 2
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 256Mi}
          volumeMounts: {{- include "ais.client.mounts" . | nindent 12 }}
      volumes: {{- include "ais.client.volumes" . | nindent 8 }}
{{- end }}
