name: mixed
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 5ms } } }
workload:
  kind: mixed
  streams:
    writes: { operation: put, prefix: /app/, rate: 50/s, value-size: 1kB, timeout: 2s }
    reads: { operation: get, prefix: /app/, rate: 100/s, value-size: 1kB, timeout: 2s }
    watchers: { operation: watch, prefix: /app/, callers: 10 }
    sessions: { operation: lease, callers: 20, ttl: 10s }
faults:
  - { at: 10s, action: crash, target: leader, for: 5s }
stop: { after: 30s }
expect:
  - no_writes < 5s
  - leases_lost_sessions = 0
