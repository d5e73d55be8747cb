# Replaces the chart's name in the names of all objects.
nameOverride: ""
# Replaces the whole name of all objects.
fullnameOverride: ""
# Secrets for pulling the images, each with a name.
imagePullSecrets: []
# Domain of the Kubernetes cluster's DNS; part of every shard node's address, so it must not change later.
clusterDomain: cluster.local
# Shard groups, one StatefulSet each. `replicas` are the copies beside the primary: a group has one pod more. The names become part of addresses.
groups:
  - name: sg0
    replicas: 1
  - name: sg1
    replicas: 1
# Settings of both services: environment variables of `lynse serve --help` (coordinators: `lynse serve --role coordinator --help`), and LYNSE_ names of Spring properties.
settings: {}

cluster:
  # Shard nodes that keep the cluster's metadata, as GROUP-ORDINAL (sg0-0); an odd number of them. Empty: the first three pods, counted over all groups first. Counts on the first start only.
  metadataOwners: []
  # Parts that rows are spread by, per collection.
  bucketCount: 4096
  # Whether a write is acknowledged only when every active replica has it.
  writeMirrorReplicas: true
  # Members of a group that must be active for it to take writes.
  minActiveMembers: 1
  # Databases that the first start creates.
  databases: []

auth:
  # Key that clients send to the coordinators. Empty: none. Coordinators without a key are open to whoever reaches them.
  clientKey: ""
  # Key that shard nodes ask for, and that coordinators and other shard nodes send. Empty: none.
  shardKey: ""
  # Others that clients may send while the key is changed, with commas between: docs/operations/keys.md. An existing Secret has them as accepted-client-keys.
  acceptedClientKeys: ""
  # The same for shardKey. An existing Secret has them as accepted-shard-keys.
  acceptedShardKeys: ""
  # A Secret that is there already and holds both keys; the values above are not used then.
  existingSecret: ""
  # Entry of the Secret with the clients' key.
  clientKeyEntry: client-key
  # Entry of the Secret with the shard nodes' key.
  shardKeyEntry: shard-key

shard:
  image:
    # Image of a shard node; how it is built: docker/README.md.
    repository: lynse-shard
    # Its tag. Empty: the chart's appVersion.
    tag: ""
    # When it is pulled.
    pullPolicy: IfNotPresent
  # HTTP port; gRPC is that plus 10000, or minus 10000 above 55535. Part of every shard node's address, so it must not change later.
  port: 7638
  # Maximum JVM heap, such as `4g`. Empty: a quarter of the container's memory limit, and at least `1g`.
  heap: ""
  # Largest memory for small tables, filters and network buffers outside the heap.
  directMemory: 2g
  # Further options of the JVM.
  javaOptions: ""
  # As `settings`, for shard nodes alone.
  settings: {}
  # CPU and memory. Beside heap and direct memory a node keeps request bodies, one-byte copies of vectors and the page cache: docs/limits.md.
  resources:
    requests:
      cpu: 500m
      memory: 2Gi
    limits:
      memory: 6Gi
  persistence:
    # Whether a node's data outlives its pod. Without it a pod that is replaced comes back as another, empty node.
    enabled: true
    # Storage class of the volumes. Empty: the cluster's default one.
    storageClass: ""
    # Access modes of the volumes.
    accessModes: [ReadWriteOnce]
    # Size of each volume.
    size: 50Gi
    # Annotations of the volume claims.
    annotations: {}
  # `RollingUpdate`: an upgrade replaces the pods of each group one after the other, all groups at the same time. `OnDelete`: you delete pods when you want each replaced.
  updateStrategy: RollingUpdate
  # `hard`: two members of one group never run on one machine, `soft`: they do only where nothing else is free, `none`.
  antiAffinity: soft
  # Label of machines over whose values the members of a group are spread. Empty: they are not.
  spreadOver: topology.kubernetes.io/zone
  # Takes the place of the affinity that `antiAffinity` makes.
  affinity: {}
  # Labels that a machine must have.
  nodeSelector: {}
  # Taints that are borne.
  tolerations: []
  # Priority class of the pods.
  priorityClassName: ""
  # Further annotations of the pods.
  podAnnotations: {}
  # Further labels of the pods.
  podLabels: {}
  # Seconds that a start may take: recovery reads the log that the last checkpoint does not cover.
  startupSeconds: 1800
  # Seconds from SIGTERM to SIGKILL. All but 30 of them a pod goes on while the cluster could not do without it: a primary whose replicas are all stale, an owner of the metadata while another one is away. Then it hands over, which takes at most 7, ends its requests and writes a checkpoint.
  terminationGracePeriodSeconds: 120

coordinator:
  image:
    # Image of a coordinator; how it is built: docker/README.md.
    repository: lynse-coordinator
    # Its tag. Empty: the chart's appVersion.
    tag: ""
    # When it is pulled.
    pullPolicy: IfNotPresent
  # Coordinators. All serve requests, one leads.
  replicas: 2
  # HTTP port.
  port: 7637
  # Maximum JVM heap, such as `4g`. Empty: a quarter of the container's memory limit, and at least `512m`.
  heap: ""
  # Largest memory outside the heap for network buffers.
  directMemory: 1g
  # Further options of the JVM.
  javaOptions: ""
  # As `settings`, for coordinators alone.
  settings: {}
  # CPU and memory. A coordinator keeps request bodies outside the heap: docs/limits.md.
  resources:
    requests:
      cpu: 250m
      memory: 1Gi
    limits:
      memory: 3Gi
  # `hard`: two coordinators never run on one machine, `soft`: they do only where nothing else is free, `none`.
  antiAffinity: soft
  # Label of machines over whose values the coordinators are spread. Empty: they are not.
  spreadOver: topology.kubernetes.io/zone
  # Takes the place of the affinity that `antiAffinity` makes.
  affinity: {}
  # Labels that a machine must have.
  nodeSelector: {}
  # Taints that are borne.
  tolerations: []
  # Priority class of the pods.
  priorityClassName: ""
  # Further annotations of the pods.
  podAnnotations: {}
  # Further labels of the pods.
  podLabels: {}
  # Seconds that a start may take. A first start waits for all shard nodes.
  startupSeconds: 600
  # Seconds that a pod goes on serving after it was taken out of the Service, until all have heard of that.
  preStopSeconds: 5
  # Seconds from there to SIGKILL, the ones above included.
  terminationGracePeriodSeconds: 60

service:
  # Type of the Service that clients use.
  type: ClusterIP
  # Its port.
  port: 7637
  # Its annotations.
  annotations: {}

ingress:
  # Whether there is an Ingress in front of the coordinators.
  enabled: false
  # Its class. Empty: the cluster's default one.
  className: ""
  # Its annotations. Bodies may have 512 MB here; most controllers allow far less by default.
  annotations: {}
  # Host names.
  hosts: [lynse.local]
  # Path below which the API is found; it is not cut off.
  path: /
  # TLS, as in an Ingress: a list of `secretName` and `hosts`.
  tls: []

serviceAccount:
  # Whether the pods get an account of their own. They never call Kubernetes.
  create: true
  # Its name. Empty: the chart's full name, or `default` where none is created.
  name: ""
  # Its annotations.
  annotations: {}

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
  # Whether a drain of machines takes at most one shard node and one coordinator at a time.
  enabled: true

networkPolicy:
  # Whether only the flows of docs/operations/ports.md are let through.
  enabled: true
  # Who may use the coordinators, as peers of a NetworkPolicy: name the Ingress' controller and what comes by a load balancer, too. Empty: everyone.
  clients: []
  # Who may scrape all of them, as peers of a NetworkPolicy.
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

monitoring:
  serviceMonitor:
    # Whether the Prometheus Operator is told to scrape the pods. It uses the keys of `auth`.
    enabled: false
    # Time between two scrapes.
    interval: 15s
    # Time that a scrape may take.
    scrapeTimeout: 10s
    # Labels by which a Prometheus chooses its monitors.
    labels: {}
  prometheusRule:
    # Whether the alerts of monitoring/alerts.yaml are given to the Prometheus Operator. With `serviceMonitor` they cover this release only. Otherwise they cover all `lynse-shard` and `lynse-coordinator` scrape jobs.
    enabled: false
    # Labels by which a Prometheus chooses its rules.
    labels: {}
  dashboards:
    # Whether Grafana's dashboards are given to its sidecar, in a ConfigMap.
    enabled: false
    # Labels by which the sidecar finds them.
    labels:
      grafana_dashboard: "1"
    # Annotations of the ConfigMap.
    annotations: {}
