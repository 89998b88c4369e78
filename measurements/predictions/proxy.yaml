# First starts of Kubernetes 1.34 on etcd 3.6, through leader-proxy. Predict and measure them with --proxy.

- name: proxy-follow-10ms
  cluster: { members: 3, leader: m2 }
  network: { members: { egress: { delay: 10ms } } }
  client: { balancer: follow-leader }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  stop: { after: 3m }

- name: proxy-follow-45ms
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 45ms } } }
  client: { balancer: follow-leader }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  stop: { after: 3m }

- name: proxy-writes-30ms
  cluster: { members: 3, leader: m3 }
  network: { members: { egress: { delay: 30ms } } }
  client: { balancer: writes-to-leader }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  stop: { after: 3m }

- name: proxy-leader-stops
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 15ms } } }
  client: { balancer: follow-leader }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  faults: [{ at: 7s, action: stop, target: m1, for: 5s }]
  stop: { after: 3m }

- name: proxy-leader-hangs
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 15ms } } }
  client: { balancer: follow-leader }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  faults: [{ at: 9s, action: pause, target: m1, for: 30s }]
  stop: { after: 3m }

- name: proxy-follower-cut
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 30ms } } }
  client: { balancer: follow-leader }
  workload: { kind: kube-apiserver-init, version: "1.34" }
  faults: [{ at: 10s, action: partition, target: m3, for: 20s }]
  stop: { after: 3m }
