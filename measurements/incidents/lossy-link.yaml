name: lossy-link
description: for 12 s, the link between the leader and one follower loses a tenth of its packets in each direction
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 2ms } } }
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 60/s, timeout: 2s }
faults: [{ at: 3s, action: packet-loss, target: m1, peer: m2, ratio: 10%, for: 12s }]
stop: { after: 20s }
