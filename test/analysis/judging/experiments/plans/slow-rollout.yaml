name: slow-rollout
cluster: { members: 3, leader: m1, disk: ssd }
workload: { kind: kubernetes, nodes: 50, deployments: 60, replicas: 3, roll-out-at: 3s }
faults:
  - { at: 2s, action: compact, target: m2 }
  - { at: 4s, action: egress-delay, target: m1, delay: 300ms }
  - { at: 20s, action: save-snapshot, target: m3 }
  - { at: 30s, action: defragment, target: m2 }
stop: { after: 80s }
