name: limits
cluster: { cpu: { quota-period: 10ms } }
workload: { kind: sequential, operations: put, count: 10 }
faults:
  - { at: 1s, action: cpu-limit, target: m2, cores: 0.05 }
  - { at: 1s, action: cpu-limit, target: m3, cores: 500m }
