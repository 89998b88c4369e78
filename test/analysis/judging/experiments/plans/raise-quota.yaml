# The database is full within seconds. Writes resume only when every member has a larger quota, and the alarm is disarmed.
name: raise-quota
cluster:
  { members: 3, leader: m1, disk: ssd, raft: { quota-backend-bytes: 16MiB }, prefill: { size: 15MB, keys: 1000 } }
workload: { kind: open-loop, operations: put, rate: 20/s, value-size: 20kB }
faults:
  - { at: 12s, action: restart, target: m2, quota-backend-bytes: 1GiB }
  - { at: 16s, action: restart, target: m3, quota-backend-bytes: 1GiB }
  - { at: 20s, action: restart, target: m1, quota-backend-bytes: 1GiB }
  - { at: 24s, action: disarm, target: m1 }
stop: { after: 35s }
