name: jobs-30
description: Short jobs on three nodes.
cluster: { members: 3, leader: m1, disk: memory, topology: external, apiservers: 1 }
network: { members: { egress: { delay: 30ms } } }
workload:
  kind: kubernetes
  version: "1.34"
  nodes: 3
  jobs: 1/s
  job-duration: 4s
  pod-lifetime: 10s
  probe: { updates: 2/s, objects: 40 }
  users: { timeout: 10s }
stop: { after: 40s }
