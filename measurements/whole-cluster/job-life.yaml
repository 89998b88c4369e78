name: job-life
description: One job comes and goes every 5 s, so the run covers ten lives.
cluster: { members: 3, leader: m1, disk: memory, topology: external, apiservers: 1 }
network: { members: { egress: { delay: 45ms } } }
workload: { kind: kubernetes, version: "1.34", nodes: 6, jobs: 0.2/s, job-duration: 5s, pod-lifetime: 12s }
stop: { after: 50s }
