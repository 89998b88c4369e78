# Starts of Kubernetes 1.38 at delays that were not used for its model. Predict and measure the one named -follow- with --proxy.

- name: first-all-20ms
  cluster: { members: 3, leader: m1 }
  network: { members: { egress: { delay: 20ms } } }
  workload: { kind: kube-apiserver-init, version: "1.38" }
  stop: { after: 3m }

- name: first-follow-45ms
  cluster: { members: 3, leader: m2 }
  network: { members: { egress: { delay: 45ms } } }
  client: { balancer: follow-leader }
  workload: { kind: kube-apiserver-init, version: "1.38" }
  stop: { after: 3m }

- name: restart-all-60ms
  cluster: { members: 3, leader: m3 }
  network: { members: { egress: { delay: 60ms } } }
  workload: { kind: kube-apiserver-init, version: "1.38", restart: true }
  stop: { after: 3m }
