# The scenario slow-return, on the last patch release of etcd 3.6 with the slow return and on the first one without it.
# Each is predicted and measured with the etcd that its name says.

- &base
  name: partition-3.6.17
  cluster: { members: 3, disk: memory, leader: m1 }
  network: { members: { egress: { delay: 2.5ms } } }
  client: { balancer: { name: fixed, to: m2 } }
  workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 20/s, timeout: 5s }
  faults: [{ at: 3s, action: partition, from: peers, target: m2, for: 30s }]
  stop: { after: 80s }

- <<: *base
  name: partition-3.6.18
