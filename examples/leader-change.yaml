name: leader-change
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 30ms } } }
client: { balancer: pick-leader }
workload: { kind: kube-apiserver-init, version: "1.34" }
faults: [{ at: { uniform: { min: 5s, max: 35s } }, action: move-leader, target: m2 }]
