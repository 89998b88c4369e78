name: overload
cluster: { members: 1, disk: memory }
network: { zones: { rtt: 200ms, of: { m1: a, client1: b } } }
workload: { kind: kubernetes, version: "1.34", nodes: 20, pods: 20/s, replicas: 2 }
stop: { after: 45s }
