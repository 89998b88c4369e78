name: deployment-life
description: One Deployment of two pods and its Service come and go every 5 s, so the run covers ten lives.
cluster: { members: 3, leader: m1, disk: memory, topology: external, apiservers: 1 }
network: { members: { egress: { delay: 45ms } } }
workload: { kind: kubernetes, version: "1.34", nodes: 6, pods: 0.4/s, services: true, pod-lifetime: 12s }
stop: { after: 50s }
