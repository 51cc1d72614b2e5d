# The number of members: 1, 3 or 5. You can change it at any time. 0 stops all members and keeps their data.
replicas: 3

# Objects are named RELEASE, or RELEASE-ALIAS in a dependency. nameOverride gives RELEASE-NAME, and fullnameOverride
# replaces the whole name. Never change the name of an installed cluster, because it determines the volumes.
nameOverride: ""
fullnameOverride: ""

image:
  # Replaces the registry in the repository. global.imageRegistry takes precedence.
  registry: ""
  repository: netcd
  # The default is the chart's appVersion.
  tag: ""
  # sha256:..., which takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
# global.imagePullSecrets are added to these.
imagePullSecrets: []

clusterDomain: cluster.local

# Each Secret has ca.crt, tls.crt and tls.key. For a Secret that you do not name, cert-manager creates a CA and a
# certificate. Clients and peers have separate CAs, so that an application cannot act as a member.
tls:
  # "mutual" requires client certificates, "server" only encrypts, and "none" serves clients over plain HTTP.
  clients: mutual
  # Serves clients. Its ca.crt also verifies their certificates.
  serverSecret: ""
  # Identifies the members to each other.
  peerSecret: ""

auth:
  # A Secret with the password of the user root. Naming one turns authentication on.
  existingSecret: ""
  passwordKey: etcd-root-password
  # Accepts that every pod can read and change all keys. Without it, a tls.clients other than "mutual" needs
  # existingSecret or networkPolicy.clients.
  allowNone: false

# The Service NAME-client.
service:
  type: ClusterIP
  port: 2379
  # 0 lets Kubernetes choose.
  nodePort: 0
  labels: {}
  annotations: {}

storage:
  size: 16Gi
  # The default is global.storageClass, or else the cluster's default. "-" requests a volume without a class.
  className: ""

# Writes are refused when the database reaches this size, in bytes or as a quantity such as 8Gi. The default is half of
# storage.size, and at most 8Gi.
quotaBytes: ""
# How long old revisions are kept. They are compacted earlier if they would fill the quota. "0" keeps all.
compactionRetention: 1h
# The lines of the quota file, such as "prefix /shop/ bytes=100MB". Members load changed rules without a restart.
quotaRules: []

# The --leader-priority of each pod, starting with pod 0. [10, 10] prefers pods 0 and 1. Other pods have priority 0.
leaderPriorities: []

backup:
  # s3://BUCKET/PREFIX, or a directory in extraVolumeMounts. An empty value turns backups off.
  to: ""
  # A Secret whose entry "key" encrypts the backups.
  keySecret: ""

# Restores a backup into the first member's volume. This needs replicas: 0; scale up when the Job has succeeded.
restore:
  # The location of a continuous backup.
  from: ""
  # Alternatively, a file from `etcdctl snapshot save` in extraVolumeMounts.
  snapshot: ""
  keySecret: ""
  # More arguments of `etcdutl restore`, such as --at=..., or --bump-revision=0 to keep the revisions.
  args: []

serviceAccount:
  # For IRSA, set eks.amazonaws.com/role-arn here.
  annotations: {}

# These four also apply to the restore Job. Use them for AWS_REGION, the bucket's keys or a CA bundle.
env: []
envFrom: []
extraVolumes: []
extraVolumeMounts: []

# More flags of the server. They override the chart's.
extraArgs: []

networkPolicy:
  enabled: true
  # The NetworkPolicy peers that may connect to the client port and to the metrics port. An empty list allows all.
  clients: []
  metrics: []

# Creates a PodMonitor and a PrometheusRule, which need the Prometheus Operator.
monitoring:
  enabled: false
  # Labels by which your Prometheus selects them.
  labels: {}

resources:
  requests:
    cpu: 100m
    memory: 256Mi

# "enabled: false" leaves the user and group IDs to the platform. That is the default on OpenShift, unless you change
# runAsUser or set "enabled: true".
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1001
  fsGroup: 1001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# How strictly members are spread: ScheduleAnyway, or DoNotSchedule to leave a pod pending instead.
spread:
  nodes: ScheduleAnyway
  zones: ScheduleAnyway

affinity: {}
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
