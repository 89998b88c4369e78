# Three stacked API servers of Kubernetes 1.34 on etcd 3.6. Users call all of them in turn.

- name: stacked-leader-paused
  cluster: { members: 3, leader: m1, topology: stacked, apiservers: 3 }
  network: { members: { egress: { delay: 2.5ms } } }
  workload: { kind: kubernetes, version: "1.34", nodes: 0, probe: { updates: 10/s, lists: 10/s, objects: 200 } }
  faults: [{ at: 2s, action: pause, target: m1, for: 16s }]
  stop: { after: 24s }
