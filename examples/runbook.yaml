# A plan that goes wrong: m3 crashes during a night of reboots, so the next shutdown costs the quorum. An operator then restarts m3.
#
#   etcdsim run examples/runbook.yaml
name: runbook
cluster: { members: 3, leader: m1, disk: ssd }
workload: { kind: open-loop, operations: put, rate: 100/s, timeout: 2s }
faults:
  - { at: 5s, action: save-snapshot, target: m1 }
  - { at: 10s, action: compact, target: m1 }
  - { at: 20s, action: stop, target: m3, for: 10s }
  - { at: 40s, action: crash, target: m3 }
  - { at: 45s, action: stop, target: m2, for: 5m }
  - { at: 55s, action: restart, target: m3 }
stop: { after: 2m }
