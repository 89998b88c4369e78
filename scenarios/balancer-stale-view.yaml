# pick-leader polls for the leader every 5 s. Here the leader crashes just after a poll. That timing holds for replication 0,
# which `run` shows; the other replications of a sweep have their polls at other times.
#
#   etcdsim run balancer-stale-view              the table of requests per second shows which member gets them
name: balancer-stale-view
description: >
  Where do requests go between the crash of the leader and the next poll? Expect them to alternate between the two remaining
  members for up to 5 s, so that half of them take the detour through the follower. After that, everything should go to the
  new leader.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members:
    egress: { delay: 15ms }

client:
  balancer: pick-leader
  request-timeout: 5s

workload:
  kind: open-loop
  operations: put
  rate: 50/s
  arrivals: even
  count: 800

faults:
  - { at: 5500ms, action: crash, target: leader } # in replication 0, the polls are at 0, 5, 10 s

stop:
  after: 1m
