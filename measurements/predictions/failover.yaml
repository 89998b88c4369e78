# One sick follower for 20 s under Kubernetes 1.34 and etcd 3.6. The API server shares its zone with that follower, m1.
# Predict and measure the trials of round robin without --proxy, and the others with it.

- name: link-cut-round-robin
  cluster: { members: 3, apiservers: 1, leader: m2 }
  network: { zones: { rtt: 6ms, spread: [a, b, c] } }
  client: { balancer: round-robin }
  workload: { kind: kubernetes, version: "1.34", nodes: 0, probe: { updates: 6/s, lists: 6/s } }
  faults: [{ at: 4s, action: cut-link, target: m1, peer: m2, for: 20s }]
  stop: { after: 40s }

- name: link-cut-follow-leader
  cluster: { members: 3, apiservers: 1, leader: m2 }
  network: { zones: { rtt: 6ms, spread: [a, b, c] } }
  client: { balancer: follow-leader }
  workload: { kind: kubernetes, version: "1.34", nodes: 0, probe: { updates: 6/s, lists: 6/s } }
  faults: [{ at: 4s, action: cut-link, target: m1, peer: m2, for: 20s }]
  stop: { after: 40s }

- name: link-cut-nearest-healthy
  cluster: { members: 3, apiservers: 1, leader: m2 }
  network: { zones: { rtt: 6ms, spread: [a, b, c] } }
  client: { balancer: nearest-healthy }
  workload: { kind: kubernetes, version: "1.34", nodes: 0, probe: { updates: 6/s, lists: 6/s } }
  faults: [{ at: 4s, action: cut-link, target: m1, peer: m2, for: 20s }]
  stop: { after: 40s }

- name: clients-cut-round-robin
  cluster: { members: 3, apiservers: 1, leader: m2 }
  network: { zones: { rtt: 6ms, spread: [a, b, c] } }
  client: { balancer: round-robin }
  workload: { kind: kubernetes, version: "1.34", nodes: 0, probe: { updates: 6/s, lists: 6/s } }
  faults: [{ at: 4s, action: partition, target: m1, from: clients, for: 20s }]
  stop: { after: 40s }

- name: clients-cut-follow-leader
  cluster: { members: 3, apiservers: 1, leader: m2 }
  network: { zones: { rtt: 6ms, spread: [a, b, c] } }
  client: { balancer: follow-leader }
  workload: { kind: kubernetes, version: "1.34", nodes: 0, probe: { updates: 6/s, lists: 6/s } }
  faults: [{ at: 4s, action: partition, target: m1, from: clients, for: 20s }]
  stop: { after: 40s }

- name: clients-cut-nearest-healthy
  cluster: { members: 3, apiservers: 1, leader: m2 }
  network: { zones: { rtt: 6ms, spread: [a, b, c] } }
  client: { balancer: nearest-healthy }
  workload: { kind: kubernetes, version: "1.34", nodes: 0, probe: { updates: 6/s, lists: 6/s } }
  faults: [{ at: 4s, action: partition, target: m1, from: clients, for: 20s }]
  stop: { after: 40s }
