# The smallest installation: one shard node without persistence, an existing ServiceAccount and an existing Secret.
fullnameOverride: small
groups:
  - name: only
    replicas: 0
auth:
  existingSecret: keys-from-a-vault
  clientKeyEntry: clients
  shardKeyEntry: shards
shard:
  port: 60000
  persistence:
    enabled: false
  antiAffinity: none
  spreadOver: ""
coordinator:
  replicas: 1
  antiAffinity: none
  spreadOver: ""
serviceAccount:
  create: false
podDisruptionBudget:
  enabled: false
networkPolicy:
  enabled: false
