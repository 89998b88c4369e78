# A bug of etcd: see docs/studies/found-in-etcd.md.
#
#   etcdsim run overtaken-change
#   etcdsim run overtaken-change --set cluster.raft.skip-overtaken-entries=true   without the bug, writes stop at 16 s
name: overtaken-change
description: >
  Can a leader commit writes with only two of four voters? Yes. A follower that is busy gets a snapshot before it has applied the
  addition of a learner. It then takes that member for a learner again, although the snapshot has it as a voter.

seed: 1
allow-quorum-loss: true

cluster:
  members:
    - m1
    - m2
    - { name: m3, cpu: { costs: { copy: 400us } } } # it defragments for 2 s, as with a database of 250 MB
    - { name: m4, spare: true }
  leader: m1
  prefill: { size: 5MB, keys: 5000 }
  raft:
    skip-overtaken-entries: false # as in etcd
    keep-log-for-snapshots: false # etcd keeps its log for 30 s after m4's snapshot; this saves that wait
    snapshot-catchup-entries: 100 # the default of 5000 needs five times as many writes

client:
  endpoints: [m1]

workload:
  kind: mixed
  streams: # Without the break between them, m3 would need a second snapshot, which corrects its voters.
    early: { operation: put, rate: 150/s, for: 8s }
    late: { operation: put, rate: 20/s, at: 12s }

faults:
  - { at: 1s, action: defragment, target: m3 } # keeps m3 from applying entries
  - { at: 1100ms, action: pause, target: m3, for: 7s }
  - { at: 1200ms, action: add-learner, target: m4 }
  - { at: 6s, action: promote-learner, target: m4 } # by now, the leader has stopped sending entries to m3
  - { at: 15s, action: move-leader, target: m3 }
  - { at: 16s, action: crash, target: m2 }
  - { at: 16s, action: crash, target: m4 }

stop:
  after: 21s
