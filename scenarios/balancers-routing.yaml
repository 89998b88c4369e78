# etcdsim sweep balancers-routing --metrics "api_latency_mean,cross_zone_*,user_calls_*"
name: balancers-routing
description: >
  What does routing to the leader do for a running control plane in three zones? Expect faster writes, a little less traffic
  between members, and more between clients and members. If the leader hangs, only follow-leader in a proxy should keep the watch caches fresh.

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
  kind: kubernetes
  version: "1.34"
  nodes: 30
  pods: 1/s
  probe: { updates: 4/s, lists: 2/s }

stop:
  after: 60s

sweep:
  axes:
    faults:
      - []
      - [{ at: 5s, action: pause, target: m1 }]
    client:
      - { balancer: round-robin }
      - { balancer: nearest }
      - { balancer: { name: leader-aware, headers: false } } # as upstream's pull request
      - { balancer: pick-leader }
      - { balancer: round-robin, proxy: true } # what the proxy gains by itself
      - { balancer: follow-leader, proxy: true }
  replications: 5
