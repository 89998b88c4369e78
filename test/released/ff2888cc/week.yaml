# What ff2888cc added to scenarios: TLS, a full database, a backup, a clock that jumps and an upgrade.
name: week
cluster: { version: "3.5", leader: m1, tls: "1.3", prefill: { size: 20MB, keys: 1000 } }
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 20/s }
faults:
  - { at: 1s, action: save-snapshot, target: leader }
  - { at: 2s, action: clock-jump, target: m2, by: 1m }
  - { at: 3s, action: rolling-restart, target: m2, version: "3.6" }
stop: { after: 12s }
