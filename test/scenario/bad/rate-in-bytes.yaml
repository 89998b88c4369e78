name: bad
description: What is wrong here?
cluster:
  members: 3
workload:
  kind: sequential
  operations: put
  count: 10
network: { members: { egress: { rate: 100Mb/s } } }
