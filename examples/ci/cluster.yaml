name: cluster
description: Does our cluster meet its targets after this configuration change?
cluster:
  members: 3
  disk: ssd
  raft: { heartbeat-interval: 100ms, election-timeout: 1s }
network: { members: { egress: { delay: 1ms } } } # one-way: the peer RTT is 2 ms
workload: { kind: open-loop, operations: { put: 1, lget: 2 }, rate: 100/s, count: 2000 }

expect:
  - errors = 0
  - put_latency_p99 < 100ms
  - drill.leader-dies.no_writes < 3s
  - drill.member-restarts.failed_requests <= 5
