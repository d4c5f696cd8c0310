# Required: the image that you built from ops/Dockerfile and pushed, with its tag.
image: ""
imagePullSecrets: []

# The number of node pods. See "Scaling" in ops/README.md before you change it.
replicas: 3
# How many pods found the cluster. Later pods join it. Fixed at installation, and the minimum for `replicas`.
founders: 3
# With `founders: 1`, set this after the installation and before you scale out. The first pod then founds no second
# cluster if it loses its volume.
founded: false

# Set one of these two. `tlsSecret` names a Secret of type kubernetes.io/tls, with which all pods serve HTTPS.
# `plaintext` accepts tokens over plain HTTP, for a service mesh or a network that you trust.
tlsSecret: ""
plaintext: false

# Names of Secrets whose key `secret` holds a cluster secret. Without `existingSecret`, the chart generates one.
# Pods also accept `previousSecret`, for a rotation.
existingSecret: ""
previousSecret: ""

# How long a pod that is cut off from the majority keeps serving tokens, including those revoked since.
tokenLeaseMs: 10000
# How long a terminating pod keeps serving, until Services no longer route to it.
shutdownDelayMs: 5000
# Must exceed `shutdownDelayMs` plus the drain, which takes up to 7 s by default.
terminationGracePeriodSeconds: 30
# Host names to accept besides those of the Services, such as that of an Ingress.
allowedHosts: []
clusterDomain: cluster.local
# More variables from docs/configuration.md, for nodes and gateways. For example, MENDLOG_LOG_LEVEL: debug
settings: {}
# Variables from Secrets or ConfigMaps, for nodes and gateways, as in a container's spec. `env` takes precedence over
# `settings` and the chart's own variables; `envFrom` does not. For example, envFrom: [{ secretRef: { name: extra } }]
env: []
envFrom: []

# Overrides for initialDelaySeconds, periodSeconds, timeoutSeconds and failureThreshold.
probes:
  # By default a pod has five minutes to start: 150 attempts, 2 s apart.
  startup: {}
  liveness: {}
  readiness: {}

# Fixed at installation. Use block storage or a local disk, not a network file system.
storage:
  size: 10Gi
  # Empty: the default class.
  className: ""

resources:
  requests: { cpu: 500m, memory: 1Gi }
# Pods are spread over zones and machines. DoNotSchedule makes that a requirement, and needs the label on all machines.
spread:
  topology.kubernetes.io/zone: ScheduleAnyway
  kubernetes.io/hostname: ScheduleAnyway
# For node pods, in addition to `spread`. Gateways and backups have their own.
affinity: {}

# These apply to all pods.
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
# Mendlog does not call the Kubernetes API, so the account needs no role, and its API token is not mounted.
serviceAccount:
  create: false
  # Empty: the name of the StatefulSet with `create`, and otherwise the default account of the namespace.
  name: ""
  annotations: {}
# On OpenShift, which assigns the IDs, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }

# Stateless front ends, for clients that cannot reach the node pods, such as those outside Kubernetes.
gateway:
  enabled: false
  replicas: 2
  serviceType: ClusterIP
  affinity: {}
  resources:
    requests: { cpu: 250m, memory: 256Mi }

# A CronJob that backs up the cluster. See "Backups" in ops/README.md.
backup:
  enabled: false
  # Set one of these two: s3://bucket/prefix, or the name of a PersistentVolumeClaim.
  to: ""
  existingClaim: ""
  schedule: "0 3 * * *"
  timeZone: Etc/UTC
  # After each successful backup, delete all but this many. With 0, nothing is deleted.
  keep: 0
  # A backup that takes longer is stopped, since it would block all later ones. The next one reuses what it has sent.
  activeDeadlineSeconds: 21600
  # More options for `mendlog backup` and `mendlog restore`. For example, restoreArgs: [--backup=12, --tokens]
  args: []
  restoreArgs: []
  # For the AWS_* variables, as in a container's spec.
  env: []
  envFrom: []
  # An existing account to use instead of `serviceAccount`, so that only these pods get access to the bucket.
  serviceAccountName: ""
  # Added to `podAnnotations`, for example to leave out a sidecar that would keep the Job from ending.
  podAnnotations: {}
  affinity: {}
  resources:
    requests: { cpu: 250m, memory: 256Mi }

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  # Required: the name of a Secret whose key `token` holds a token created with --observe.
  tokenSecret: ""
  interval: 15s
  # The labels by which your Prometheus selects ServiceMonitors.
  labels: {}
  # With `tlsSecret`: more fields for the endpoint's tlsConfig, such as `ca`.
  tlsConfig: {}
