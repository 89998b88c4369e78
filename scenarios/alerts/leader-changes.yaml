# Fires: etcdHighNumberOfLeaderChanges.
name: alert-leader-changes
description: The leader's machine stalls for three seconds now and then, and each time another member takes over.

workload:
  kind: open-loop
  operations: { put: 1, lget: 2 }
  rate: 5/s

faults:
  - { at: 5m, action: pause, target: leader, for: 3s }
  - { at: 7m, action: pause, target: leader, for: 3s }
  - { at: 9m, action: pause, target: leader, for: 3s }
  - { at: 11m, action: pause, target: leader, for: 3s }
  - { at: 13m, action: pause, target: leader, for: 3s }
  - { at: 15m, action: pause, target: leader, for: 3s }

stop:
  after: 25m
