# First starts of Kubernetes 1.37 and 1.38 on etcd 3.6. Predict and measure those named -follow- with --proxy, and the others without.
# Put the folder of scripts/build-kubernetes.ts for the trial's release first on the PATH.

- name: v1.37-all-10ms
  cluster: { members: 3, leader: m2 }
  network: { members: { egress: { delay: 10ms } } }
  workload: { kind: kube-apiserver-init, version: "1.37" }
  stop: { after: 3m }

- name: v1.37-all-30ms
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 30ms } } }
  workload: { kind: kube-apiserver-init, version: "1.37" }
  stop: { after: 3m }

- name: v1.37-follow-10ms
  cluster: { members: 3, leader: m3 }
  network: { members: { egress: { delay: 10ms } } }
  client: { balancer: follow-leader }
  workload: { kind: kube-apiserver-init, version: "1.37" }
  stop: { after: 3m }

- name: v1.37-follow-30ms
  cluster: { members: 3, leader: m2 }
  network: { members: { egress: { delay: 30ms } } }
  client: { balancer: follow-leader }
  workload: { kind: kube-apiserver-init, version: "1.37" }
  stop: { after: 3m }

- name: v1.38-all-10ms
  cluster: { members: 3, leader: m2 }
  network: { members: { egress: { delay: 10ms } } }
  workload: { kind: kube-apiserver-init, version: "1.38" }
  stop: { after: 3m }

- name: v1.38-all-30ms
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 30ms } } }
  workload: { kind: kube-apiserver-init, version: "1.38" }
  stop: { after: 3m }

- name: v1.38-follow-10ms
  cluster: { members: 3, leader: m3 }
  network: { members: { egress: { delay: 10ms } } }
  client: { balancer: follow-leader }
  workload: { kind: kube-apiserver-init, version: "1.38" }
  stop: { after: 3m }

- name: v1.38-follow-30ms
  cluster: { members: 3, leader: m2 }
  network: { members: { egress: { delay: 30ms } } }
  client: { balancer: follow-leader }
  workload: { kind: kube-apiserver-init, version: "1.38" }
  stop: { after: 3m }

# In 1.38 a read waits for its watch cache, and follow-leader leaves a third of the watches with the far follower.
- name: v1.38-follow-far-follower
  cluster: { members: 3, leader: m1 }
  network:
    members: { egress: { delay: 5ms } }
    hosts: { m3: { egress: { delay: 80ms } } }
  client: { balancer: follow-leader }
  workload: { kind: kube-apiserver-init, version: "1.38" }
  stop: { after: 3m }
