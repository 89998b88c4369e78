name: zone-returns-late
cluster: { members: 3, leader: m1, disk: memory, topology: stacked, apiservers: 1 }
workload:
  kind: kubernetes
  version: "1.34"
  nodes: 6
  deployments: 4
  replicas: 3
  services: true
faults:
  - { at: 5s, action: power-off, target: m2, zone: true, for: 385s }
stop: { after: 420s }
