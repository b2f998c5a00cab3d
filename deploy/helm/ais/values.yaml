# The repository is required: build the image from deploy/Dockerfile and push it to your registry.
# An empty tag is the chart's appVersion.
image:
  repository: ""
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Number of nodes. Decommission the pods with the highest numbers before you lower it, or Helm refuses.
replicas: 3

# Set either existingSecret or the three values below it. The chart generates no secrets, because a render without
# access to the cluster would replace them.
auth:
  # A Secret with the keys cluster-secret, root-access-key and root-secret-key.
  existingSecret: ""
  clusterSecret: ""
  rootAccessKey: ""
  rootSecretKey: ""

metrics:
  # A Secret whose key metrics-token holds the bearer token for /metrics on the admin port.
  existingSecret: ""

tls:
  # A Secret of type kubernetes.io/tls. It switches the S3 port to HTTPS.
  existingSecret: ""

# Keys of SSE-KMS in Vault, with a Kubernetes login. See docs/guides/vault.md.
vault:
  address: ""
  # Bind this role to the audience, and to the ServiceAccount that has the StatefulSet's name.
  role: ""
  audience: vault
  # A Secret whose key ca.crt holds a private CA.
  caSecret: ""
  namespace: ""
  transitMount: ""
  authMount: ""

iscsi:
  # Serve block devices: the Service gets a portal on port 3260. It redirects to port 3261 of a pod, so initiators must
  # resolve the pods' names and reach their addresses.
  enabled: false

# Buckets, users and settings that a Job applies after each installation and upgrade. See docs/guides/apply.md.
apply:
  # The file for 'ais apply': --set-file apply.file=cluster.yaml, or its text here.
  file: ""
  # A Secret whose keys become the variables that the file names as {env: NAME}.
  existingSecret: ""
  prune: false
  resendSecrets: false

# Kubernetes does not allow changes to these values after installation.
persistence:
  # Node identity and Raft log. An empty storageClass selects the default class.
  state:
    size: 10Gi
    storageClass: ""
  # Objects: count volumes per pod, each a mountpath.
  data:
    count: 1
    size: 100Gi
    storageClass: ""
  # Further volumes per pod that hold only erasure-coded shards, typically of a cheaper class. See docs/guides/pools.md.
  capacity:
    count: 0
    size: 1Ti
    storageClass: ""

service:
  type: ClusterIP
  port: 8080
  annotations: {}
clusterDomain: cluster.local

# A node takes 3/4 of the memory limit as its budget for caches, buffers and requests, whatever its number of volumes.
# Without a limit it takes half of the machine's memory. See docs/sizing.md.
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

# "required" runs one pod per Kubernetes node. With "preferred", one machine may hold all replicas of an object.
podAntiAffinity: required
nodeSelector: {}
tolerations: []
podAnnotations: {}

# Who replaces outdated pods. See docs/reference/chart.md.
#   Managed:       a Deployment, each pod when its node may stop. It needs a Role.
#   Native:        Kubernetes' own rolling update. It needs no Role, and checks less.
#   OnDelete:      you, each after 'ais cluster ok-to-stop'.
#   RollingUpdate: Native if the installed StatefulSet uses it, and otherwise Managed.
updateStrategy: RollingUpdate
# How long a pod must have been ready before a rolling update stops the next.
minReadySeconds: 60
# Must exceed limits.drain_timeout (30 s by default) plus the time to close the disks.
terminationGracePeriodSeconds: 120

# Further node settings, such as {name: AIS_LOG_LEVEL, value: debug}, or AIS_FORMER_CLUSTER_SECRET while the secret changes.
extraEnv: []
