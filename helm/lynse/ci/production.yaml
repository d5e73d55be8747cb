# Enables every optional feature.
imagePullSecrets:
  - name: registry
groups:
  - name: sg0
    replicas: 2
  - name: sg1
    replicas: 1
  - name: sg2
    replicas: 1
settings:
  LYNSE_LOG_LEVEL: warn
  LYNSE_MAX_COLLECTION_VECTORS: 50000000
  LYNSE_HTTP_REQUEST_MEMORY: 2GB
cluster:
  metadataOwners: [sg0-0, sg1-0, sg2-0]
  databases: [orders]
auth:
  clientKey: for-clients
  shardKey: between-nodes
  acceptedClientKeys: of-last-year,of-next-year
  acceptedShardKeys: between-new-nodes
shard:
  image:
    repository: registry.example/lynse/shard
    tag: "2.0"
    pullPolicy: Always
  javaOptions: -Xlog:gc
  updateStrategy: OnDelete
  settings:
    LYNSE_CATCH_UP_MB_PER_SEC: 50
    LYNSE_LOG_LEVEL: info
  persistence:
    storageClass: fast
    accessModes: [ReadWriteOncePod]
    annotations:
      example.org/backup: nightly
  antiAffinity: hard
  nodeSelector:
    disk: nvme
  tolerations:
    - key: dedicated
      operator: Equal
      value: lynse
      effect: NoSchedule
  priorityClassName: storage
  podAnnotations:
    example.org/team: search
  podLabels:
    team: search
coordinator:
  replicas: 3
  settings:
    LYNSE_COORDINATOR_LEASE_SECS: 7.5
    LYNSE_HEALTH_FAST_FAILOVER: false
  antiAffinity: hard
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
          - matchExpressions:
              - key: pool
                operator: In
                values: [front]
  podLabels:
    team: search
service:
  type: LoadBalancer
  port: 80
  annotations:
    example.org/internal: "true"
ingress:
  enabled: true
  className: nginx
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: 512m
  hosts: [lynse.example.org]
  tls:
    - secretName: lynse-tls
      hosts: [lynse.example.org]
serviceAccount:
  name: lynse-pods
  annotations:
    example.org/role: none
networkPolicy:
  clients:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: apps
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: ingress-nginx
    - ipBlock:
        cidr: 10.0.0.0/8
  shard:
    extraIngress:
      - from:
          - namespaceSelector:
              matchLabels:
                kubernetes.io/metadata.name: mesh
        ports:
          - {port: 15008, protocol: TCP}
    extraEgress:
      - to:
          - namespaceSelector:
              matchLabels:
                kubernetes.io/metadata.name: mesh
        ports:
          - {port: 15012, protocol: TCP}
  coordinator:
    extraIngress:
      - from:
          - namespaceSelector:
              matchLabels:
                kubernetes.io/metadata.name: mesh
        ports:
          - {port: 15020, protocol: TCP}
    extraEgress:
      - to:
          - namespaceSelector:
              matchLabels:
                kubernetes.io/metadata.name: mesh
        ports:
          - {port: 4317, protocol: TCP}
monitoring:
  serviceMonitor:
    enabled: true
    labels:
      release: prometheus
  prometheusRule:
    enabled: true
    labels:
      release: prometheus
  dashboards:
    enabled: true
    annotations:
      grafana_folder: Lynse
