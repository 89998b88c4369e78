name: there-and-back
cluster: { members: [{ name: m1, zone: a }, { name: m2, zone: a }, { name: m3, zone: b }], leader: m1, disk: ssd }
network: { zones: { rtt: 30ms, of: { client1: a } } }
client: { balancer: pick-leader }
workload: { kind: open-loop, operations: put, rate: 100/s }
faults:
  - { at: 10s, action: move-leader, target: m3 }
  - { at: 11s, action: defragment, target: m1 }
  - { at: 12s, action: defragment, target: m2 }
  - { at: 14s, action: move-leader, target: m1 }
stop: { after: 100s }
