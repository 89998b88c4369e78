name: delayed-link
description: for 12 s, packets between the leader's zone and another zone take 80 ms longer in each direction
cluster: { members: 3, leader: m1, apiservers: 3 }
network: { zones: { rtt: 2ms, spread: [a, b, c] } }
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 60/s, timeout: 2s }
faults: [{ at: 3s, action: egress-delay, target: a, peer: b, delay: 80ms, for: 12s }]
stop: { after: 20s }
