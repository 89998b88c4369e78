# Fires: etcdMembersDown.
name: alert-member-down
description: One of three members is down for half an hour. Clients notice nothing, since two members are a quorum.

cluster:
  leader: m1

workload:
  kind: open-loop
  operations: { put: 1, lget: 2 }
  rate: 5/s

faults:
  - { at: 5m, action: crash, target: m3, for: 30m }

stop:
  after: 40m
