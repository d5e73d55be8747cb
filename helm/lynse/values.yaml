# Layout of the cluster: `shards` (shard nodes and coordinators) or `equal-nodes` (one StatefulSet of `lynse server`
# pods). `equal-nodes` uses `node`, and ignores `groups`, `cluster`, `shard` and `coordinator`. The layout cannot change
# after installation.
layout: shards
# Overrides the chart name in resource names.
nameOverride: ""
# Overrides the full name that prefixes all resource names.
fullnameOverride: ""
# Registry to which docker/push-images.sh has pushed the images, such as `registry.example/team`. It is prepended to the
# image repositories of `shard`, `coordinator` and `node` that contain no slash.
imageRegistry: ""
# Image pull secrets, as a list of objects with a `name`.
imagePullSecrets: []
# DNS domain of the Kubernetes cluster. It is part of every shard node's address, so do not change it after
# installation.
clusterDomain: cluster.local
# Shard groups. Each group is one StatefulSet with `replicas` + 1 pods, because `replicas` excludes the primary. Group
# names are part of the node addresses.
groups:
  - name: sg0
    replicas: 1
  - name: sg1
    replicas: 1
# Environment variables for all Lynse pods. Accepts the variables listed by `lynse serve --help` and `lynse serve --role
# coordinator --help`, and Spring properties in their `LYNSE_` form.
settings: {}

cluster:
  # Shard nodes that store the cluster metadata, as GROUP-ORDINAL (for example `sg0-0`). List an odd number of nodes. If
  # empty, the chart selects three pods from as many groups as possible, or one pod if there are fewer than three.
  # After the first start, the list affects only the scheduling of the pods.
  metadataOwners: []
  # Number of hash buckets per collection.
  bucketCount: 4096
  # Enables synchronous replication: a write is acknowledged only when every in-sync replica has it.
  writeMirrorReplicas: true
  # Minimum number of in-sync members, including the primary, that a group needs to accept writes.
  minActiveMembers: 1
  # Databases to create at the first start.
  databases: []

auth:
  # Generates the client key, the shard key and the Collector's key, unless other values provide them. Upgrades keep the
  # keys. Helm must be able to read the cluster, so `helm template` and Argo CD need explicit keys instead.
  generateKeys: false
  # API key that clients send to the coordinators or equal nodes. If empty, they accept unauthenticated requests.
  clientKey: ""
  # API key that coordinators and shard nodes send to shard nodes. If empty, the shard nodes accept unauthenticated
  # requests. Equal nodes send this key to each other, and use `clientKey` if it is empty.
  shardKey: ""
  # Additional client keys to accept during key rotation, separated by commas. With `existingSecret`, use the Secret's
  # `accepted-client-keys` entry. See docs/operations/keys.md.
  acceptedClientKeys: ""
  # Additional shard keys to accept during key rotation, separated by commas. With `existingSecret`, use the Secret's
  # `accepted-shard-keys` entry.
  acceptedShardKeys: ""
  # Name of an existing Secret that contains both keys. If set, the four values above are ignored.
  existingSecret: ""
  # Name of the Secret entry that contains the client key.
  clientKeyEntry: client-key
  # Name of the Secret entry that contains the shard key.
  shardKeyEntry: shard-key
  keysFile:
    # Name of an existing Secret with a file of named keys and their roles. Coordinators and equal nodes reload the file
    # when the Secret changes. Requires a client key, and a shard key in the `shards` layout. See
    # docs/operations/keys.md.
    existingSecret: ""
    # Name of the Secret entry that contains the file.
    entry: keys.txt
  monitor:
    # Key for Prometheus, with the role `monitor`. If empty, Prometheus gets the client key and the shard key. With
    # `keysFile`, also add the line `prometheus monitor KEY` to that file. Requires the same keys as `keysFile`.
    key: ""
    # Name of an existing Secret to use instead. Its entry `key` contains the key, and its entry `keys.txt` contains the
    # line `prometheus monitor KEY`.
    existingSecret: ""
  collector:
    # Key with which the OpenTelemetry Collector can only write to the stream `pods`. With `keysFile`, also add the line
    # `collector write KEY streams=pods` to that file. Requires the same keys as `keysFile`.
    key: ""
    # Name of an existing Secret to use instead. Its entry `key` contains the key. Requires `keysFile`.
    existingSecret: ""
  oidc:
    # Issuer of the OIDC tokens that the coordinators or equal nodes accept. Requires `audience` and `keysFile`. If
    # empty, they accept no OIDC tokens.
    issuer: ""
    # Value that the `aud` claim must contain.
    audience: ""
    # Claim that lists the groups. If empty, `groups`.
    groupsClaim: ""
    # Public client with which people sign in to the console. If empty, the console asks only for a key.
    consoleClientId: ""
    # Scopes that the console requests, separated by spaces. If empty, `openid profile`.
    consoleScopes: ""

tls:
  # Name of an existing Secret with `tls.crt`, `tls.key` and `ca.crt`. If set, all ports use TLS. TLS cannot be enabled
  # or disabled after installation. docs/operations/kubernetes.md lists the names that the certificate needs.
  existingSecret: ""
  # Enables mutual TLS between the pods.
  requireNodeCertificates: false
  caBundle:
    # Name of an existing ConfigMap with the trusted CA certificates. If set, it replaces `ca.crt` of the certificate's
    # Secret, so that two CAs can be trusted while the CA changes.
    existingConfigMap: ""
    # Name of an existing Secret to use instead of a ConfigMap.
    existingSecret: ""
    # Name of the entry that contains the PEM certificates.
    entry: ca.crt

snapshots:
  # Name of an existing PersistentVolumeClaim for snapshots and exports. All coordinators or equal nodes mount it, so it
  # needs the access mode `ReadWriteMany`. If empty, each pod keeps its own snapshots. See docs/guides/import-export.md.
  existingClaim: ""

s3:
  # S3 bucket for uploads, backups and sealed log blocks. If empty, S3 is not used. See docs/operations/s3.md.
  bucket: ""
  # Region of the bucket.
  region: us-east-1
  # Start of all keys in the bucket.
  prefix: ""
  # URL of an S3-compatible server. If empty, AWS is used.
  endpoint: ""
  # Puts the bucket in the URL's path instead of its host name, as MinIO requires.
  forcePathStyle: false
  # Name of a Secret with `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. If empty, the pods need an IAM role.
  existingSecret: ""

endpointCa:
  # Name of an existing ConfigMap with additional CA certificates for the S3 server, the embeddings endpoint and the
  # OIDC provider.
  existingConfigMap: ""
  # Name of an existing Secret to use instead of a ConfigMap.
  existingSecret: ""
  # Name of the entry that contains the PEM certificates.
  entry: "ca.crt"

shard:
  image:
    # Image repository for shard nodes. To build the image, see docker/README.md.
    repository: lynse-shard
    # Image tag. If empty, the chart's `appVersion` is used.
    tag: ""
    # Image pull policy.
    pullPolicy: IfNotPresent
  # HTTP port. The gRPC port is this port plus 10000, or minus 10000 if this port is above 55535. The port is part of
  # every shard node's address, so do not change it after installation.
  port: 7638
  # Maximum JVM heap, such as `4g`. If empty, the heap is a quarter of the container's memory limit. It is at least
  # `1g`, or the limit minus 512 MiB if that is less.
  heap: ""
  # Maximum JVM direct memory, used for small tables, filters and network buffers.
  directMemory: 2g
  # Additional JVM options.
  javaOptions: ""
  # Environment variables for shard nodes only. They override `settings`.
  settings: {}
  # CPU and memory for each shard pod. In addition to the heap and direct memory, allow for request bodies, quantized
  # vectors and the page cache. See docs/reference/limits.md.
  resources:
    requests:
      cpu: 500m
      memory: 2Gi
    limits:
      memory: 6Gi
  persistence:
    # Stores each node's data on a persistent volume. If false, a replaced pod starts as a new, empty node.
    enabled: true
    # Storage class of the volumes. If empty, the cluster's default class is used.
    storageClass: ""
    # Access modes of the volumes.
    accessModes: [ReadWriteOnce]
    # Size of each volume.
    size: 50Gi
    # Annotations for the PersistentVolumeClaims.
    annotations: {}
  # StatefulSet update strategy. `RollingUpdate` replaces one pod at a time in each group, and updates all groups in
  # parallel. `OnDelete` replaces a pod only when you delete it.
  updateStrategy: RollingUpdate
  # Pod anti-affinity between the members of a group. `hard` requires different Kubernetes nodes, `soft` prefers them,
  # and `none` sets no rule. `hard` and `soft` also prefer different nodes and zones for the metadata owners.
  antiAffinity: soft
  # Topology key for spreading the members of a group. If empty, no spread constraint is set.
  spreadOver: topology.kubernetes.io/zone
  # Affinity for shard pods. If set, it replaces the rule from `antiAffinity`.
  affinity: {}
  # Node selector for shard pods.
  nodeSelector: {}
  # Tolerations for shard pods.
  tolerations: []
  # Priority class for shard pods.
  priorityClassName: ""
  # Additional annotations for shard pods.
  podAnnotations: {}
  # Additional labels for shard pods.
  podLabels: {}
  # Additional volumes for shard pods.
  extraVolumes: []
  # Mounts of the additional volumes.
  extraVolumeMounts: []
  # Startup probe limit, in seconds. Allow time to replay the log after the last checkpoint.
  startupSeconds: 1800
  # Seconds from SIGTERM to SIGKILL. A pod delays its shutdown while it is a primary whose replicas are all stale, or a
  # metadata owner while another owner is down. The delay is at most this value minus 30 seconds. The pod then hands
  # over its roles (at most 7 seconds), finishes its requests and writes a checkpoint.
  terminationGracePeriodSeconds: 120

coordinator:
  image:
    # Image repository for coordinators. To build the image, see docker/README.md.
    repository: lynse-coordinator
    # Image tag. If empty, the chart's `appVersion` is used.
    tag: ""
    # Image pull policy.
    pullPolicy: IfNotPresent
  # Number of coordinators. All of them serve requests, and one is the leader.
  replicas: 2
  # HTTP port.
  port: 7637
  # Maximum JVM heap, such as `4g`. If empty, the heap is a quarter of the container's memory limit. It is at least
  # `512m`, or the limit minus 512 MiB if that is less.
  heap: ""
  # Maximum JVM direct memory, used for network buffers.
  directMemory: 1g
  # Additional JVM options.
  javaOptions: ""
  # Environment variables for coordinators only. They override `settings`.
  settings: {}
  # CPU and memory for each coordinator pod. Allow for request bodies, which are stored outside the heap. See
  # docs/reference/limits.md.
  resources:
    requests:
      cpu: 250m
      memory: 1Gi
    limits:
      memory: 3Gi
  # Pod anti-affinity between coordinators. `hard` requires different Kubernetes nodes, `soft` prefers them, and `none`
  # sets no rule.
  antiAffinity: soft
  # Topology key for spreading the coordinators. If empty, no spread constraint is set.
  spreadOver: topology.kubernetes.io/zone
  # Affinity for coordinator pods. If set, it replaces the rule from `antiAffinity`.
  affinity: {}
  # Node selector for coordinator pods.
  nodeSelector: {}
  # Tolerations for coordinator pods.
  tolerations: []
  # Priority class for coordinator pods.
  priorityClassName: ""
  # Additional annotations for coordinator pods.
  podAnnotations: {}
  # Additional labels for coordinator pods.
  podLabels: {}
  # Additional volumes for coordinator pods.
  extraVolumes: []
  # Mounts of the additional volumes.
  extraVolumeMounts: []
  # Startup probe limit, in seconds. At the first start, a coordinator waits for all shard nodes.
  startupSeconds: 600
  # Seconds for which a terminating pod keeps serving, so that its removal from the Service can propagate.
  preStopSeconds: 5
  # Seconds from the start of termination to SIGKILL, including `preStopSeconds`.
  terminationGracePeriodSeconds: 60

node:
  image:
    # Image repository for equal nodes. To build the image, see docker/README.md.
    repository: lynse-node
    # Image tag. If empty, the chart's `appVersion` is used.
    tag: ""
    # Image pull policy.
    pullPolicy: IfNotPresent
  # Number of equal nodes. Before you lower it, drain the pods with the highest ordinals. See
  # docs/operations/kubernetes.md.
  replicas: 3
  # Number of pods, counted from ordinal 0, that form the cluster. It must not exceed `replicas`. Do not change it after
  # installation.
  seeds: 3
  # Fixed number of shard groups. If empty, the cluster has one group per node, and gains groups as you add nodes. Applies
  # only at the first start.
  groups: ""
  # Members per shard group, including the primary. Applies only at the first start, and in a restore. To change it, run
  # `lynse cluster set-replication-factor`.
  replicationFactor: 3
  # HTTP port.
  port: 3100
  # Cluster port. It is part of every node's address, so do not change it after installation.
  grpcPort: 9400
  # Maximum JVM heap, such as `4g`. If empty, the heap is a quarter of the container's memory limit. It is at least
  # `1g`, or the limit minus 512 MiB if that is less.
  heap: ""
  # Maximum JVM direct memory, used for small tables, filters and network buffers.
  directMemory: 2g
  # Additional JVM options.
  javaOptions: ""
  # Environment variables for equal nodes, including the shard node properties. They override `settings`.
  settings: {}
  # CPU and memory for each node pod. In addition to the heap and direct memory, allow for request bodies, quantized
  # vectors and the page cache. See docs/reference/limits.md.
  resources:
    requests:
      cpu: 500m
      memory: 2Gi
    limits:
      memory: 6Gi
  persistence:
    # Stores each node's data on a persistent volume. If false, a replaced pod starts empty.
    enabled: true
    # Storage class of the volumes. If empty, the cluster's default class is used.
    storageClass: ""
    # Access modes of the volumes.
    accessModes: [ReadWriteOnce]
    # Size of each volume.
    size: 50Gi
    # Annotations for the PersistentVolumeClaims.
    annotations: {}
  # StatefulSet update strategy. `RollingUpdate` replaces one pod at a time. `OnDelete` replaces a pod only when you
  # delete it.
  updateStrategy: RollingUpdate
  # Pod anti-affinity between the nodes. `hard` requires different Kubernetes nodes, `soft` prefers them, and `none`
  # sets no rule.
  antiAffinity: soft
  # Topology key for spreading the pods. If empty, no spread constraint is set.
  spreadOver: topology.kubernetes.io/zone
  # Pod label that sets `cluster.zone`. Kubernetes 1.35 and later copy the default label from the Kubernetes node to the
  # pod. If this value is empty or the pod lacks the label, the node has no zone.
  zoneLabel: topology.kubernetes.io/zone
  # Affinity for node pods. If set, it replaces the rule from `antiAffinity`.
  affinity: {}
  # Node selector for node pods.
  nodeSelector: {}
  # Tolerations for node pods.
  tolerations: []
  # Priority class for node pods.
  priorityClassName: ""
  # Additional annotations for node pods.
  podAnnotations: {}
  # Additional labels for node pods.
  podLabels: {}
  # Additional volumes for node pods.
  extraVolumes: []
  # Mounts of the additional volumes.
  extraVolumeMounts: []
  # Startup probe limit, in seconds. A node opens its HTTP port only after it has joined the cluster. At the first
  # start, that requires all seeds.
  startupSeconds: 1800
  # Seconds for which a terminating pod keeps serving, so that its removal from the Service can propagate.
  preStopSeconds: 5
  # Seconds from the start of termination to SIGKILL. After `preStopSeconds`, a pod delays its shutdown while the
  # cluster is degraded. The delay ends 45 seconds before this limit, which leaves time for the handover.
  terminationGracePeriodSeconds: 180

service:
  # Type of the Service that clients use.
  type: ClusterIP
  # Port of the Service.
  port: 7637
  # Annotations for the Service.
  annotations: {}

qdrant:
  # Serves the Qdrant-compatible API on the coordinators or equal nodes, and adds its ports to the Service and the
  # NetworkPolicies. The Ingress does not include them.
  enabled: false
  # Port of the REST API, in the pods and in the Service.
  httpPort: 6333
  # Port of the gRPC API, in the pods and in the Service.
  grpcPort: 6334
  # Database that the API serves.
  database: qdrant
  # Origins of the web pages that may call the REST API, such as https://app.example.com.
  corsOrigins: []
  # Accepts Qdrant's tokens, signed with the client key.
  jwtRbac: false

otlp:
  # Port for OTLP logs over gRPC, in the pods and in the Service. Exporters default to 4317. 0 closes the port.
  grpcPort: 0

syslog:
  # UDP port for syslog, such as 5514, in the pods and in the syslog Service. 0 closes the port.
  udpPort: 0
  # TCP port for syslog, such as 5514. 0 closes the port.
  tcpPort: 0
  # TLS port for syslog, such as 6514. Requires `tls.existingSecret`. 0 closes the port.
  tlsPort: 0
  # NetworkPolicy peers that may send syslog, which has no keys. If empty, `networkPolicy.clients` applies.
  senders: []
  service:
    # Type of the syslog Service.
    type: ClusterIP
    # Annotations for the syslog Service.
    annotations: {}

collector:
  # Runs the OpenTelemetry Collector on every Kubernetes node, and stores the logs of all pods in the stream `pods`.
  # The Collector runs as root, and mounts directories of the node.
  enabled: false
  image:
    # Image repository of the Collector. The distributions `k8s` and `contrib` have the necessary components.
    repository: otel/opentelemetry-collector-k8s
    # Image tag.
    tag: 0.165.0
    # Image pull policy.
    pullPolicy: IfNotPresent
  # CPU and memory for each Collector pod.
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      memory: 512Mi
  # Settings that the Collector merges into collector/config.yaml. A list replaces the list in that file.
  config: {}

# Name of an existing Secret whose entries become variables of the coordinators or equal nodes. It holds secret settings,
# such as `LYNSE_ALERTS_WEBHOOK_URL`. Restart the pods after you change the Secret.
secretSettings: ""

ingress:
  # Creates an Ingress for the Service.
  enabled: false
  # Ingress class. If empty, the cluster's default class is used.
  className: ""
  # Annotations for the Ingress. Lynse accepts request bodies of up to 512 MB, but most controllers have a much lower
  # default limit.
  annotations: {}
  # Host names of the Ingress.
  hosts: [lynse.local]
  # Path prefix that is routed to the API. The Ingress does not strip the prefix.
  path: /
  # TLS configuration of the Ingress, as a list of objects with `secretName` and `hosts`.
  tls: []

serviceAccount:
  # Creates a ServiceAccount for the pods. The pods never call the Kubernetes API.
  create: true
  # Name of the ServiceAccount. If empty, the chart's full name is used, or `default` if `create` is false.
  name: ""
  # Annotations for the ServiceAccount.
  annotations: {}

hooks:
  # CPU and memory for the pods of the upgrade hook and of `helm test`. If empty, the requests and limits are `100m` and
  # `64Mi`. These pods use the node selector, tolerations and priority class of the coordinators or equal nodes.
  resources: {}
  # Additional annotations for these pods, for example to disable a service mesh's sidecar.
  podAnnotations: {}

# Omits `runAsUser`, `runAsGroup` and `fsGroup` from `podSecurityContext`, so that OpenShift can assign them.
openShift: false
# Security context of the pods.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# Security context of the containers.
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

podDisruptionBudget:
  # Creates PodDisruptionBudgets, so that a drain evicts at most one pod of each kind at a time.
  enabled: true

networkPolicy:
  # Creates NetworkPolicies that allow only the traffic listed in docs/operations/secure-cluster.md.
  enabled: true
  # NetworkPolicy peers that can connect to the coordinators or equal nodes. Include the Ingress controller and any load
  # balancer sources. If empty, all sources are allowed.
  clients: []
  # NetworkPolicy peers that the pods can reach on the S3 port, if `s3.bucket` is set. If empty, all are allowed.
  # With an IAM role for the ServiceAccount (IRSA), the peers must include AWS STS.
  s3: []
  # Allows connections to the EKS Pod Identity agent, if `s3.bucket` is set.
  eksPodIdentity: false
  embeddings:
    # Port of the embeddings endpoint that the coordinators or equal nodes can reach. If 0, port 443 is allowed when
    # their settings contain `LYNSE_EMBEDDINGS_MODEL`, unless they have `extraEgress` rules and `to` is empty.
    port: 0
    # NetworkPolicy peers that the pods can reach on that port. If empty, all are allowed.
    to: []
  oidc:
    # Port of the OIDC provider that the coordinators or equal nodes can reach, if `auth.oidc.issuer` is set. If 0, the
    # port of the issuer's URL.
    port: 0
    # NetworkPolicy peers that the pods can reach on that port. If empty, all are allowed.
    to: []
  # NetworkPolicy peers that can scrape metrics from the pods.
  scrapers:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
  shard:
    # Additional NetworkPolicy ingress rules for shard pods.
    extraIngress: []
    # Additional NetworkPolicy egress rules for shard pods, for example to a service mesh's control plane.
    extraEgress: []
  coordinator:
    # Additional NetworkPolicy ingress rules for coordinator pods.
    extraIngress: []
    # Additional NetworkPolicy egress rules for coordinator pods.
    extraEgress: []
  node:
    # Additional NetworkPolicy ingress rules for equal nodes.
    extraIngress: []
    # Additional NetworkPolicy egress rules for equal nodes.
    extraEgress: []

monitoring:
  serviceMonitor:
    # Configures the Prometheus Operator to scrape the pods, with the keys from `auth`.
    enabled: false
    # Scrape interval.
    interval: 15s
    # Scrape timeout.
    scrapeTimeout: 10s
    # Labels for the ServiceMonitors, to match the `serviceMonitorSelector` of your Prometheus.
    labels: {}
  prometheusRule:
    # Creates a PrometheusRule from monitoring/alerts.yaml. If `serviceMonitor` is enabled, the alerts cover only this
    # release. Otherwise they cover all `lynse-shard` and `lynse-coordinator` scrape jobs.
    enabled: false
    # Labels for the PrometheusRule, to match the `ruleSelector` of your Prometheus.
    labels: {}
  dashboards:
    # Creates a ConfigMap with the dashboards, for the Grafana sidecar to load.
    enabled: false
    # Labels that the Grafana sidecar uses to find the ConfigMap.
    labels:
      grafana_dashboard: "1"
    # Annotations for the ConfigMap.
    annotations: {}
