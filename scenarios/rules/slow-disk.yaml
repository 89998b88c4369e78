# How slow may etcd's disk be? etcd's documentation says that the p99 of WAL fsyncs should be below 10 ms, and that of backend
# commits below 25 ms. docs/studies/rules.md has the answer.
#
#   etcdsim sweep rules/slow-disk
#   etcdsim sweep rules/slow-disk --metrics "fsync_p99_*,commit_p99_*"      what the members' own metrics say about the disks
name: slow-disk
description: >
  The same 200 nodes with faster and slower disks, and with a disk that is fast most of the time but stalls for 5 s now and
  then. Expect slower API calls on slow disks. The last disk shows whether the metrics that the rules are about detect stalls.

seed: 1

cluster:
  members: 3
  version: "3.6"
  topology: stacked
  apiservers: 3
  leader: m1
  prefill: kubernetes # as many pods and events as such clusters have
  disk: { fsync: { lognormal: { median: 2.4ms, sigma: 0.5 } } } # p99 is below four times the median

workload:
  kind: kubernetes
  version: "1.36"
  nodes: 200
  pods: 2/s

stop:
  after: 40s

sweep:
  axes:
    cluster.disk:
      - { fsync: { lognormal: { median: 1.2ms, sigma: 0.5 } } }
      - { fsync: { lognormal: { median: 2.4ms, sigma: 0.5 } } }
      - { fsync: { lognormal: { median: 4.8ms, sigma: 0.5 } } }
      - { fsync: { lognormal: { median: 12ms, sigma: 0.5 } } }
      - { fsync: { lognormal: { median: 24ms, sigma: 0.5 } } }
      - { fsync: { lognormal: { median: 48ms, sigma: 0.5 } } }
      - fsync: { lognormal: { median: 1.2ms, sigma: 0.5 } }
        slow-phases: { fsync: { lognormal: { median: 600ms, sigma: 0.8 } }, between: 20s, lasting: 5s }
  replications: 2
