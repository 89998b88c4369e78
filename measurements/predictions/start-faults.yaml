# Faults during a first start of Kubernetes 1.34 on etcd 3.5: while the API server creates roles, or the controller manager its accounts.

- name: start-roles-cut
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 6ms } } }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  faults: [{ at: 7s, action: partition, target: m2, for: 10s }]
  stop: { after: 3m }

- name: start-accounts-cut
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 15ms } } }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  faults: [{ at: 30s, action: partition, target: m3, for: 10s }]
  stop: { after: 3m }

- name: start-accounts-crash
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 15ms } } }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  faults: [{ at: 30s, action: crash, target: m1, for: 5s }]
  stop: { after: 3m }
