# Healthy clusters, single faults and a control plane on etcd 3.6.

- &base
  name: three-regions
  cluster: &three { members: 3, leader: m1 }
  network: { members: { egress: { delay: 25ms } } }
  workload: { kind: sequential, operations: { put: 1, lget: 1, sget: 1 }, think-time: 10ms }
  stop: { after: 10s }

- <<: *base
  name: five-members-pick-leader
  cluster: { members: 5, leader: m2 }
  network: &near { members: { egress: { delay: 5ms } } }
  client: { balancer: pick-leader }
  workload: { kind: closed-loop, clients: 4, connections: 2, operations: { put: 1, lget: 1 }, think-time: 50ms }
  stop: &short { after: 8s }

- <<: *base
  name: values-of-16kb
  network: *near
  workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 30/s, value-size: 16KB, key-space: 10 }
  stop: *short

- <<: *base
  name: lists-of-a-prefilled-database
  cluster: { <<: *three, prefill: { size: 30MB, keys: 10000, prefix: /pods/ } }
  network: *near
  workload:
    kind: mixed
    streams:
      updates: { operation: update, rate: 15/s, keys: 10000, prefix: /pods/, value-size: 2KB }
      lists: { operation: list, rate: 3/s, keys: 60, limit: 25, prefix: /nodes/, value-size: 1KB }
      watches: { operation: watch, callers: 3, prefix: /pods/ }

- &fault
  name: follower-loses-power
  cluster: *three
  network: *near
  workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 40/s, timeout: 1s }
  faults: [{ at: 2s, action: power-off, target: follower, for: 4s }]
  stop: { after: 20s }

- <<: *fault
  name: majority-killed
  faults: [{ at: 2s, action: crash, target: m2, for: 5s }, { at: 2s, action: crash, target: m3, for: 5s }]

- <<: *fault
  name: follower-without-peers
  faults: [{ at: 2s, action: partition, from: peers, target: m3, for: 6s }]

- <<: *fault
  name: leader-slowed-by-300ms
  faults: [{ at: 2s, action: egress-delay, target: leader, delay: 300ms, for: 5s }]
  stop: { after: 15s }

- name: start-with-10ms
  cluster: *three
  network: { members: { egress: { delay: 10ms } } }
  workload: { kind: kube-apiserver-init }

- name: start-with-20ms-pick-leader
  cluster: *three
  network: { members: { egress: { delay: 20ms } } }
  client: { balancer: pick-leader }
  workload: { kind: kube-apiserver-init }

- name: control-plane-loses-its-leader
  cluster: *three
  network: *near
  workload: { kind: kubernetes, nodes: 0, probe: { updates: 10/s, gets: 10/s, objects: 50 } }
  faults: [{ at: 2s, action: crash, target: leader, for: 5s }]
  stop: { after: 18s }
