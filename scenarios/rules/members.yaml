# Are five members better than three, and does it matter how many of them are lost at once? docs/studies/rules.md has the answer.
#
#   etcdsim sweep rules/members
name: members
description: >
  Three, four and five members in one region, with 100 writes and as many reads per second. No member dies, the leader dies,
  or the leader and one follower die together: as when a zone with two members is lost. Three members should tolerate one
  failure and five should tolerate two, and writes should be only slightly slower with more members.

seed: 1

cluster:
  members: 3
  version: "3.5"
  leader: m1
  disk: ssd

network:
  members:
    egress: { delay: 0.5ms }

client:
  request-timeout: 5s

workload:
  kind: open-loop
  operations: { put: 1, lget: 1 }
  rate: 200/s
  value-size: 1KiB

stop:
  after: 20s

sweep:
  axes:
    cluster.members: [3, 4, 5]
    faults:
      - []
      - [{ at: 5s, action: crash, target: m1, for: 1m }]
      - [{ at: 5s, action: crash, target: m1, for: 1m }, { at: 5s, action: crash, target: m2, for: 1m }]
  replications: 2
