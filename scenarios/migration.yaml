# A cluster moves to another region, member by member, while Kubernetes keeps running.
#
#   etcdsim run migration
#   etcdsim run migration --set "faults[5].endpoints=[o1, o2, o3]"     the API servers are never told of the new members
#   etcdsim run migration --set cluster.apiservers=1                   a single API server is down while it restarts
name: migration
description: >
  What do users see when etcd moves to a region 35 ms RTT away? Each new member joins as a learner, is promoted, and replaces an
  old one. The API servers know only the members in their --etcd-servers, so they are restarted with the new ones before the last
  old member leaves. They stay in the old region, so every call is slower afterwards.

seed: 1

cluster:
  members:
    - { name: o1, zone: old }
    - { name: o2, zone: old }
    - { name: o3, zone: old }
    - { name: n1, zone: new, spare: true }
    - { name: n2, zone: new, spare: true }
    - { name: n3, zone: new, spare: true }
  leader: o1
  apiservers: 2
  disk: gp3
  prefill: { size: 100MB, keys: 10000 }

network:
  zones: { rtt: 35ms, spread: [old] }

workload:
  kind: kubernetes
  nodes: 10
  pods: 0.2/s
  probe: { updates: 2/s }

faults:
  - { at: 5s, action: add-learner, target: n1, promote: true }
  - { at: 20s, action: change-members, change: remove, target: o3 }
  - { at: 25s, action: add-learner, target: n2, promote: true }
  - { at: 40s, action: change-members, change: remove, target: o2 }
  - { at: 45s, action: add-learner, target: n3, promote: true }
  - { at: 60s, action: change-endpoints, target: leader, endpoints: [n1, n2, n3] }
  - { at: 170s, action: move-leader, target: n1 }
  - { at: 175s, action: change-members, change: remove, target: o1 }

stop:
  after: 190s
