# Does `etcdctl check perf` tell good disks from bad ones? These are the disks of rules/slow-disk.
#
#   etcdsim sweep rules/check-perf --metrics "check_passed,benchmark_slowest"
name: check-perf
description: >
  The tool writes 150 times per second for a minute, and says PASS if it reaches 90 % of that and no write takes longer than
  half a second. On which of these disks does it say PASS, and is a Kubernetes cluster well served by all of them?

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: { fsync: { lognormal: { median: 2.4ms, sigma: 0.5 } } }

workload:
  kind: check-perf
  load: s

stop:
  after: 5m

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
  replications: 1
