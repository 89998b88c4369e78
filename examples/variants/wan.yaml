# A cluster for trying variants on.
name: wan
description: Five members, each with a one-way delay of 15 ms, serve four reads per write.
cluster: { members: 5, leader: m1 }
network: { members: { egress: { delay: 15ms, jitter: 5ms } } }
workload: { kind: open-loop, operations: { put: 1, lget: 4 }, rate: 20/s }
stop: { after: 10s }
