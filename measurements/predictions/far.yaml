# Kubernetes 1.34 starts far from etcd 3.5: for the first time or again, and through all members or through the leader alone.

- name: start-100ms-all
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 100ms } } }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  stop: { after: 10m }

- name: start-100ms-leader
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 100ms } } }
  client: { endpoints: [m1] }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  stop: { after: 10m }

- name: restart-100ms-all
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 100ms } } }
  workload: { kind: kube-apiserver-init, version: "1.34", restart: true }
  stop: { after: 10m }

- name: restart-100ms-leader
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 100ms } } }
  client: { endpoints: [m1] }
  workload: { kind: kube-apiserver-init, version: "1.34", restart: true }
  stop: { after: 10m }

- name: start-200ms-all
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 200ms } } }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  stop: { after: 10m }

- name: start-200ms-leader
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 200ms } } }
  client: { endpoints: [m1] }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  stop: { after: 10m }

- name: restart-200ms-all
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 200ms } } }
  workload: { kind: kube-apiserver-init, version: "1.34", restart: true }
  stop: { after: 10m }

- name: restart-200ms-leader
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 200ms } } }
  client: { endpoints: [m1] }
  workload: { kind: kube-apiserver-init, version: "1.34", restart: true }
  stop: { after: 10m }
