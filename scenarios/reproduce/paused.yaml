# A member hangs for 5 s (SIGSTOP) and its connections stay open: how many of a client's puts fail?
#
#   etcdsim run reproduce/paused
#   etcdsim run reproduce/paused --set "faults[0].target=leader"
#   etcdsim reproduce paused                         against what was measured
#
# Round robin keeps sending a third of the puts to the hung member, since its connection looks healthy.
name: paused
description: >
  What does a hung member cost a round-robin client? Expect a third of the puts to fail while a follower hangs. While the
  leader hangs, all of them fail until the election, then a third.

seed: 1

cluster:
  members: 3
  version: "3.4"
  disk: virtual-disk
  shared-disk: true
  shared-cores: 2

client:
  balancer: round-robin
  retry: { attempts: 1 } # none

workload:
  kind: open-loop
  operations: put
  rate: 20/s # every 50 ms
  arrivals: even
  timeout: 750ms
  count: 200 # in 10 s

faults:
  - { at: 2050ms, action: pause, target: follower, for: 5s } # 2 s after the first put

stop:
  after: 30s

sweep:
  axes:
    faults[0].target: [follower, leader]
  replications: 8
