# `etcdctl check perf` says PASS. Is the disk good enough?
#
#   etcdsim run check-perf
#   etcdsim run check-perf --set workload.load=m
#   etcdsim sweep check-perf                         an SSD, a hard disk, and an SSD with slow phases
#
# The timeline ends with the lines that the tool prints. To try another load under the flags of etcd's own tool, use the
# workloads benchmark-put, benchmark-range and so on.
name: check-perf
description: >
  The tool says PASS on a hard disk, although writes take 47 ms on average, and the p99 of fsyncs is 50 ms. etcd's
  documentation asks for less than 10 ms. So PASS means that nothing is broken, not that the disk is good: compare the average
  with that of an SSD, which is below 2 ms. The tool says FAIL if the disk has slow phases while it runs, although the p99 of
  fsyncs is below 4 ms then.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: slow # a hard disk with 7200 rpm

client:
  balancer: round-robin

workload:
  kind: check-perf
  load: s

stop:
  after: 5m

sweep:
  axes:
    cluster.disk:
      - ssd
      - slow
      - fsync: { lognormal: { median: 1ms, sigma: 0.4 } }
        slow-phases: { fsync: { lognormal: { median: 600ms, sigma: 0.8 } }, between: 40s, lasting: 5s }
