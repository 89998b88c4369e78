# What happens when events fill etcd's quota, and what gets the cluster out of it?
#
#   etcdsim run full-database
#   etcdsim run full-database --set "faults=[]"                              no operator action
#   etcdsim run full-database --set "faults[2].action=defragment"              two members are forgotten
#   etcdsim sweep full-database                                              how far each remedy gets
#
# The timeline shows how long each command takes. The quota is an eighth of etcd's default, and everything else is scaled
# to match, so that the run is short.
name: full-database
description: >
  A broken deployment writes events until the database files reach the quota. From then on, every write fails on all members
  ("database space exceeded"), while reads still work. This does not end by itself when the events expire: an apiserver writes
  a key before each compaction, so compactions stop too. Disarming the alarm alone changes nothing, and a compaction and a
  defragmentation help only for seconds, as long as the events are there. Writes work again after four commands in this order:
  delete the events, compact, defragment every member, disarm the alarm. Restarting the members with a larger quota and
  disarming the alarm helps as well, until that is full too.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd
  raft: { quota-backend-bytes: 256MiB }
  prefill: { size: 265MB, keys: 190000, prefix: /registry/events/ } # 256 MiB are 268 MB

client:
  balancer: round-robin

workload:
  kind: open-loop
  operations: { put: 3, lget: 1 }
  rate: 200/s
  value-size: 1KiB
  compaction-interval: 30s # as apiservers do, but ten times as often

faults: # what an operator does, after a minute
  - { at: 60s, action: delete-keys, target: m1, prefix: /registry/events/ }
  - { at: 70s, action: compact, target: m1 }
  - { at: 85s, action: defragment-all, target: m1 }
  - { at: 90s, action: disarm, target: m1 }

stop:
  after: 2m

sweep:
  axes:
    faults:
      - []
      - [{ at: 60s, action: disarm, target: m1 }]
      - - { at: 60s, action: compact, target: m1 }
        - { at: 70s, action: defragment-all, target: m1 }
        - { at: 90s, action: disarm, target: m1 }
      - - { at: 60s, action: delete-keys, target: m1, prefix: /registry/events/ }
        - { at: 70s, action: compact, target: m1 }
        - { at: 85s, action: defragment-all, target: m1 }
        - { at: 90s, action: disarm, target: m1 }
      - - { at: 60s, action: rolling-restart, target: m1, quota-backend-bytes: 2GiB }
        - { at: 90s, action: disarm, target: m1 }
