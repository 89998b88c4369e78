name: bad
description: What is wrong here?
cluster:
  members: 3
workload:
  kind: sequential
  operations: put
  count: 10
faults: [ { at: 1s, action: restart, target: m2, for: 5s } ]
