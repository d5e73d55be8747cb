# The values that .ci/kubernetes installs for equal nodes, with mutual TLS, a keys file and a snapshot volume.
layout: equal-nodes
auth:
  clientKey: for-clients
  shardKey: between-nodes
  keysFile:
    existingSecret: lynse-keys-file
tls:
  existingSecret: lynse-tls
  requireNodeCertificates: true
snapshots:
  existingClaim: lynse-snapshots
node:
  image:
    tag: check
  groups: 4
  heap: 512m
  javaOptions: -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
  resources:
    requests:
      cpu: 50m
      memory: 512Mi
    limits:
      memory: 4Gi
  persistence:
    size: 1Gi
