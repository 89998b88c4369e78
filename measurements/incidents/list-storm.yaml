name: list-storm
description: >
  60 informers watch 500 kB of keys that never change, while other keys are written. After a compaction, a follower crashes. The
  watches that it served resume from a compacted revision, so about 20 informers list again at once. The links of
  40 Mbit/s carry these lists for about a second, which keeps the CPUs of a small machine out of the result.

cluster:
  members: 3
  leader: m1
  prefill: { size: 600kB, keys: 50, prefix: /config/ }

network:
  members:
    egress: { delay: 2ms, rate: 40Mbit } # one-way

workload:
  kind: mixed
  streams:
    writes: { operation: put, prefix: /status/, rate: 40/s, keys: 100, timeout: 5s }
    informers: { operation: watch, prefix: /config/, callers: 60, connections: 60, list: true }

faults:
  - { at: 3s, action: compact, target: m1 }
  - { at: 5s, action: crash, target: m3 }

stop:
  after: 12s
