name: one-node-20
description: All pods share one kubelet, and arrive four at a time.
cluster: { members: 3, leader: m1, disk: memory, topology: external, apiservers: 1 }
network: { members: { egress: { delay: 20ms } } }
workload:
  kind: kubernetes
  version: "1.34"
  nodes: 1
  pods: 0.5/s
  replicas: 4
  probe: { updates: 2/s, objects: 40 }
  users: { timeout: 10s }
stop: { after: 48s }
