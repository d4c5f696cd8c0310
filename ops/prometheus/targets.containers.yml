# Replaces targets.yml in compose.yaml.
- targets: ["node1:8080"]
  labels: { node: node1 }
- targets: ["node2:8080"]
  labels: { node: node2 }
- targets: ["node3:8080"]
  labels: { node: node3 }
