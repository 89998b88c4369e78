# Packet loss, reordering and large values on etcd 3.6, with TCP Reno.

- &base
  name: loss-5-wan
  cluster: &three { members: 3, leader: m1 }
  network: { members: { egress: { delay: 8ms, loss: 5% } } }
  workload: &load { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 120/s, timeout: 5s, value-size: 512B }
  stop: { after: 14s }

- <<: *base
  name: loss-in-bursts
  network: { members: { egress: { delay: 3ms, loss: { p: 2%, r: 30% } } } }

- <<: *base
  name: loss-20-at-leader
  network: { members: { egress: { delay: 3ms } }, hosts: { m1: { egress: { delay: 3ms, loss: 20% } } } }
  workload: { <<: *load, rate: 40/s }

- <<: *base
  name: loss-7-five-members
  cluster: { <<: *three, members: 5 }
  network: { members: { egress: { delay: 2ms, loss: 7% } } }
  workload: { <<: *load, rate: 60/s }

- <<: *base
  name: loss-3-closed-loop
  network: { members: { egress: { delay: 10ms, loss: 3% } } }
  workload: { kind: closed-loop, operations: { put: 1, lget: 1 }, clients: 8, connections: 2, timeout: 5s, value-size: 2KiB }

- <<: *base
  name: loss-6-at-clients
  network: { members: { egress: { delay: 4ms } }, clients: { egress: { delay: 4ms, loss: 6% } } }
  workload: { <<: *load, rate: 90/s }

- <<: *base
  name: loss-1-with-64kib
  network: { members: { egress: { delay: 10ms, loss: 1% } } }
  workload: { <<: *load, rate: 10/s, value-size: 64KiB, key-space: 10 }

- <<: *base
  name: reordering-10-with-16kib
  network: { members: { egress: { delay: 20ms, reorder: 10% } } }
  workload: { <<: *load, rate: 30/s, value-size: 16KiB, key-space: 10 }

- <<: *base
  name: jitter-with-8kib
  network: { members: { egress: { delay: 12ms, jitter: 4ms } } }
  workload: { <<: *load, rate: 40/s, value-size: 8KiB, key-space: 10 }

- <<: *base
  name: values-of-400kb
  network: { members: { egress: { delay: 25ms } } }
  workload: { kind: sequential, operations: { put: 1, lget: 1 }, value-size: 400kB, key-space: 3, think-time: 100ms, timeout: 5s }
