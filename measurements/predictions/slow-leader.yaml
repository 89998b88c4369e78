# A leader with a slow disk under Kubernetes 1.34 and etcd 3.6.

- name: slow-leader-under-kubernetes
  cluster: { members: 3, leader: m1, apiservers: 1 }
  network: { members: { egress: { delay: 2.5ms } } }
  workload: { kind: kubernetes, version: "1.34", nodes: 0, probe: { updates: 10/s, lists: 10/s, objects: 200 } }
  faults: [{ at: 3s, action: slow-disk, target: m1, extra: 300ms, for: 30s }]
  stop: { after: 40s }
