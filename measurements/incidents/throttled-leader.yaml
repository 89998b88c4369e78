name: throttled-leader
description: for 12 s, the leader may use only 5 ms of CPU time in every 100 ms
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 2ms } } }
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 150/s, timeout: 2s }
faults: [{ at: 3s, action: cpu-limit, target: m1, cores: 0.05, for: 12s }]
stop: { after: 20s }
