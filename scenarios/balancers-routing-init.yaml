# The cluster of balancers-routing, at its first start.
#
#   etcdsim sweep balancers-routing-init --metrics total
name: balancers-routing-init
description: >
  How soon does a control plane in three zones start with each way of routing to the leader? Expect the policies that send
  reads there too to gain most, since a start is a long chain of reads and writes.

cluster:
  members: 3
  apiservers: 3
  leader: m1
  disk: ssd

network:
  zones:
    rtt: 10ms
    spread: [a, b, c] # one member and one API server in each

client:
  balancer: follow-leader
  proxy: true

workload:
  kind: kube-apiserver-init
  version: "1.34"

stop:
  after: 5m

sweep:
  axes:
    client:
      - { balancer: round-robin }
      - { balancer: nearest }
      - { balancer: { name: leader-aware, headers: false } } # as upstream's pull request
      - { balancer: pick-leader }
      - { balancer: round-robin, proxy: true } # what the proxy gains by itself
      - { balancer: follow-leader, proxy: true }
  replications: 5
