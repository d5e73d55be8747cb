# An equal node: see docs/operations/equal-nodes.md. For a single node, delete the cluster block and shard_api_key.
listen: "0.0.0.0:3100"
data_dir: "/var/lib/lynse"

# Replace both keys. Clients send the first one, and nodes send the second one to each other.
api_key: "CLIENT-KEY"
shard_api_key: "SHARD-KEY"

cluster:
  # Each node needs its own name. The rest of this file is the same on all nodes.
  node_id: "node-1"
  roles: [meta, ingest, query]
  # Do not change this list when you add a node.
  seeds:
    - "node-1.example.com:9400"
    - "node-2.example.com:9400"
    - "node-3.example.com:9400"
