# etcdsim sweep one-sick-member --metrics "user_calls_*"
name: one-sick-member
description: >
  Should API servers use their local member, all members, one Service or the proxy? One member is sick for 20 s. Expect the local
  member and the Service to lose the calls that are pinned there, round robin a share of everybody's, and the proxy only the first few.

cluster:
  members: 3
  apiservers: 3
  topology: stacked
  leader: m1
  disk: ssd

network:
  zones:
    rtt: 4ms
    spread: [a, b, c] # one member and one API server in each

workload:
  kind: kubernetes
  version: "1.34"
  nodes: 0
  probe: { updates: 6/s, lists: 6/s }

stop:
  after: 35s

sweep:
  axes:
    failure:
      cases:
        none: {}
        follower crashes: { faults: [{ at: 5s, action: crash, target: m2, for: 20s }] }
        follower hangs: { faults: [{ at: 5s, action: pause, target: m2, for: 20s }] }
        follower loses peers: { faults: [{ at: 5s, action: partition, target: m2, for: 20s }] }
        follower loses leader: { faults: [{ at: 5s, action: cut-link, target: m2, peer: m1, for: 20s }] }
        follower has slow disk: { faults: [{ at: 5s, action: slow-disk, target: m2, extra: 2s, for: 20s }] }
        follower sends late: { faults: [{ at: 5s, action: egress-delay, target: m2, delay: 400ms, for: 20s }] }
        leader crashes: { faults: [{ at: 5s, action: crash, target: m1, for: 20s }] }
        leader hangs: { faults: [{ at: 5s, action: pause, target: m1, for: 20s }] }
        leader loses peers: { faults: [{ at: 5s, action: partition, target: m1, for: 20s }] }
        leader has slow disk: { faults: [{ at: 5s, action: slow-disk, target: m1, extra: 600ms, for: 20s }] }
    routing:
      cases:
        local member: {}
        all members: { client: { endpoints: [m1, m2, m3], balancer: round-robin } }
        one Service: { client: { endpoints: [m1, m2, m3], balancer: service } }
        proxy to leader: { client: { endpoints: [m1, m2, m3], balancer: follow-leader, proxy: true } }
        proxy to nearest: { client: { endpoints: [m1, m2, m3], balancer: nearest-healthy, proxy: true } }
  replications: 5
