# Equal nodes with the optional features. Two of the five pods are not seeds.
layout: equal-nodes
settings:
  LYNSE_LOG_LEVEL: warn
auth:
  clientKey: for-clients
  shardKey: between-nodes
node:
  replicas: 5
  groups: 6
  settings:
    LYNSE_CATCH_UP_MB_PER_SEC: 50
  antiAffinity: hard
  podLabels:
    team: search
  persistence:
    storageClass: fast
ingress:
  enabled: true
  tls:
    - secretName: lynse-tls
      hosts: [lynse.local]
networkPolicy:
  clients:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: apps
  node:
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
monitoring:
  serviceMonitor:
    enabled: true
  prometheusRule:
    enabled: true
