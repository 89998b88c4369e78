name: quota-then-power-loss
cluster: { members: 3, leader: m1, disk: ssd, raft: { quota-backend-bytes: 4MiB } }
workload:
  {
    kind: open-loop,
    operations: { put: 1, lget: 3 },
    rate: 100/s,
    value-size: 10kB,
    existing-keys: true,
    key-space: 20,
    timeout: 1s,
  }
faults:
  - { at: 30s, action: power-off, target: m1, for: 10s }
  - { at: 32s, action: power-off, target: m2, for: 10s }
  - { at: 50s, action: compact, target: m1 }
  - { at: 55s, action: save-snapshot, target: m1 }
stop: { after: 70s }
