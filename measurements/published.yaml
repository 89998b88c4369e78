# What others have reported about their own clusters, for `etcdsim reproduce published`.
# Each figure is the mean of `metric` in `runs`, divided by `divisor`. With `from` it is the difference from those runs,
# and with `over` the ratio of those runs to `runs`.

- name: etcd.io
  source: https://etcd.io/docs/v3.6/op-guide/performance/
  machines: "Google Cloud: 8 CPUs and an SSD of 50 GB per member, 16 CPUs for the clients; their speed is calibrated to
    these results"
  figures:
    - name: 1 client writes to the leader
      measured: 583
      unit: 1/s
      tolerance: 0.2
      metric: throughput
      runs:
        scenario: reproduce/published
        set:
          workload.operations: put
          workload.clients: "1"
          workload.connections: "1"
          client.balancer: "{name: fixed, to: leader}"
        replications: 1
    - name: 1000 clients write to the leader
      measured: 44341
      unit: 1/s
      tolerance: 0.2
      metric: throughput
      runs:
        scenario: reproduce/published
        set:
          workload.operations: put
          workload.clients: "1000"
          workload.connections: "100"
          client.balancer: "{name: fixed, to: leader}"
        replications: 1
    - name: 1000 clients write
      measured: 50104
      unit: 1/s
      tolerance: 0.2
      metric: throughput
      runs:
        scenario: reproduce/published
        set:
          workload.operations: put
          workload.clients: "1000"
          workload.connections: "100"
          client.balancer: round-robin
        replications: 1
    - name: 1 client reads
      measured: 1353
      unit: 1/s
      tolerance: 0.2
      metric: throughput
      runs:
        scenario: reproduce/published
        set:
          workload.operations: lget
          workload.clients: "1"
          workload.connections: "1"
          client.balancer: round-robin
        replications: 1
    - name: 1 client reads serializably
      measured: 2909
      unit: 1/s
      tolerance: 0.2
      metric: throughput
      runs:
        scenario: reproduce/published
        set:
          workload.operations: sget
          workload.clients: "1"
          workload.connections: "1"
          client.balancer: round-robin
        replications: 1
    - name: 1000 clients read
      measured: 141578
      unit: 1/s
      tolerance: 0.2
      metric: throughput
      runs:
        scenario: reproduce/published
        set:
          workload.operations: lget
          workload.clients: "1000"
          workload.connections: "100"
          client.balancer: round-robin
        replications: 1
    - name: 1000 clients read serializably
      measured: 185758
      unit: 1/s
      tolerance: 0.2
      metric: throughput
      runs:
        scenario: reproduce/published
        set:
          workload.operations: sget
          workload.clients: "1000"
          workload.connections: "100"
          client.balancer: round-robin
        replications: 1

- name: etcd#7156
  source: https://github.com/etcd-io/etcd/issues/7156
  machines: n1-standard-8 in Google Cloud, 0.6 ms per fsync, 0.3 ms RTT
  figures:
    - name: 1 client writes to 3 members
      measured: 580
      unit: 1/s
      tolerance: 0.25
      metric: throughput
      runs: { scenario: published/one-client, replications: 1 }
    - name: 1 client writes to 1 member
      measured: 819
      unit: 1/s
      tolerance: 0.25
      metric: throughput
      runs: { scenario: published/one-client, set: { cluster.members: "1" }, replications: 1 }

- name: etcd#12232
  source: https://github.com/etcd-io/etcd/issues/12232
  machines: "AWS: 7 members with 4 CPUs in two regions, 62.5 ms RTT, 2 to 4 ms per fsync"
  figures:
    - name: 1000 clients write
      measured: 20980
      unit: 1/s
      tolerance: 0.2
      metric: throughput
      runs: &regions { scenario: published/regions, replications: 1 }
    - name: their latency
      measured: 46.6
      unit: ms
      tolerance: 0.2
      metric: put_latency_mean
      runs: *regions
    - name: 1000 clients write to the other region
      measured: 6310
      unit: 1/s
      tolerance: 0.2
      metric: throughput
      runs: &other-region
        scenario: published/regions
        set:
          client.balancer: "{name: fixed, to: west1}"
        replications: 1
    - name: their latency in the other region
      measured: 157.6
      unit: ms
      tolerance: 0.2
      metric: put_latency_mean
      runs: *other-region

- name: Gardener
  source: https://github.com/gardener/etcd-druid/blob/master/docs/benchmark/etcd-network-latency.md
  machines: AWS, with TLS; the cores are calibrated to the reported serializable reads
  figures:
    - name: 1000 clients write to the leader, with TLS
      measured: 13789
      unit: 1/s
      tolerance: { factor: 1.5 }
      metric: throughput
      runs:
        scenario: published/gardener
        set:
          workload.operations: put
          client.balancer: "{name: fixed, to: leader}"
        replications: 1
    - name: 1000 clients write to a follower, with TLS
      measured: 14272
      unit: 1/s
      tolerance: { factor: 1.5 }
      metric: throughput
      runs:
        scenario: published/gardener
        set:
          workload.operations: put
          client.balancer: "{name: fixed, to: follower}"
        replications: 1
    - name: 1000 clients read from the leader, with TLS
      measured: 13447
      unit: 1/s
      tolerance: { factor: 1.5 }
      metric: throughput
      runs:
        scenario: published/gardener
        set:
          workload.operations: lget
          client.balancer: "{name: fixed, to: leader}"
        replications: 1

- name: etcd#10522
  source: https://github.com/etcd-io/etcd/issues/10522
  machines: one member, and the clients on the same machine; its cores are assumed
  figures:
    - name: times as many writes without TLS
      measured: 1.9
      unit: ratio
      tolerance: { factor: 1.4 }
      noEffect: 1
      metric: throughput
      runs: { scenario: published/one-member, replications: 1 }
      over: { scenario: published/one-member, set: { cluster.tls: off }, replications: 1 }

- name: etcd#13053
  source: https://github.com/etcd-io/etcd/issues/13053
  machines: "Google Cloud: 16 CPUs per member, a local SSD with 1.3 ms per fsync, TLS; 22.8 ms RTT to the clients,
    inferred from their fastest read"
  figures:
    - name: 1000 clients write, with TLS
      measured: 26709
      unit: 1/s
      tolerance: 0.25
      metric: throughput
      runs: { scenario: published/local-ssd, replications: 1 }
    - name: 1000 clients read serializably, with TLS
      measured: 31064
      unit: 1/s
      tolerance: 0.25
      metric: throughput
      runs: { scenario: published/local-ssd, set: { workload.operations: sget }, replications: 1 }

- name: witness site
  source: 'blog post "Stretched SUSE Virtualization cluster: what 50 ms to the witness site does to etcd", 2026'
  machines: 3 mini PCs, 50 ms RTT to one of them, fsync p99 of 2 to 8 ms
  figures:
    - name: added to a write, if the far member leads
      measured: 98.9
      unit: ms
      tolerance: 0.2
      metric: latency_writes_mean
      runs: &far-leader { scenario: published/witness, set: { cluster.leader: c }, replications: 1 }
      from: &both-sites { scenario: published/witness, replications: 1 }
    - name: added to a read, if the far member leads
      measured: 166.5
      unit: ms
      tolerance: 0.2
      metric: latency_reads_mean
      runs: *far-leader
      from: *both-sites
    - name: added to a write, if a near member is lost
      measured: 55
      unit: ms
      tolerance: 0.2
      metric: latency_writes_mean
      runs: &site-lost
        scenario: published/witness
        set:
          cluster.leader: b
          faults: "[{at: 0s, action: power-off, target: a}]"
        replications: 1
      from: *both-sites
    - name: added to a read, if a near member is lost
      measured: 75.8
      unit: ms
      tolerance: 0.2
      metric: latency_reads_mean
      runs: *site-lost
      from: *both-sites

- name: etcd#11836
  source: https://github.com/etcd-io/etcd/issues/11836
  machines: 5 members in two data centres, 20 ms RTT
  figures:
    - name: a write, if the leader is at the other site
      measured: 200
      unit: ms
      tolerance: 0.5
      metric: put_latency_mean
      runs: { scenario: published/two-sites, replications: 1 }

- name: etcd-backup-restore#1052
  source: https://github.com/gardener/etcd-backup-restore/issues/1052
  machines: a database of 950 MB, and 600 MB afterwards; the number of keys and the processors are assumed
  figures:
    - name: longest read while the leader is defragmented
      measured: 2.6
      unit: s
      tolerance: { factor: 1.5 }
      metric: latency_reads_max
      divisor: 1000
      runs: { scenario: published/defragmented-leader, replications: 1 }

- name: etcd#15477
  source: https://github.com/etcd-io/etcd/issues/15477
  machines: 8 GB and a steady load; the number of keys and the processors are assumed
  figures:
    - name: new leaders while the leader is defragmented
      measured: 0
      unit: count
      tolerance: 0
      absolute: true
      metric: leader_changes
      runs:
        scenario: published/defragmented-leader
        set:
          cluster.prefill: "{size: 8GB, keys: 800000}"
          stop.after: 60s
        replications: 1

- name: etcd#7321
  source: https://github.com/etcd-io/etcd/issues/7321
  machines: 3 containers, and a client without timeouts
  figures:
    - name: a request hangs after a member lost its network
      measured: 16
      unit: min
      tolerance: 0.1
      metric: longest_gap
      divisor: 60000
      runs: { scenario: published/silent-machine, replications: 1 }

- name: etcd#12959
  source: https://github.com/etcd-io/etcd/issues/12959
  machines: an election timeout of 15 s; how long the follower was away is assumed, and the election is left to chance
  figures:
    - name: no leader when a follower is back
      measured: 60
      unit: s
      tolerance: { factor: 2.5 }
      metric: longest_gap
      divisor: 1000
      runs: { scenario: published/returning-follower, replications: 8 }

- name: etcd#14027
  source: https://github.com/etcd-io/etcd/issues/14027
  machines: etcd 3.4; a follower without network for 30 s
  figures:
    - name: leaders that step down when a follower is back
      measured: 1
      unit: count
      tolerance: 0
      absolute: true
      metric: after_fault_step_downs
      runs:
        scenario: published/returning-follower
        set:
          cluster.raft: "{}"
          faults: "[{at: 5s, action: partition, target: m2, for: 30s}]"
          stop.after: 45s
        replications: 1

- name: etcd#13294
  source: https://github.com/etcd-io/etcd/issues/13294
  machines: not named, and unimportant here
  figures:
    - name: a lease of 10 s lives, if the leader restarts after 6 s
      measured: 16
      unit: s
      tolerance: 0.1
      metric: lease_expiry_locks_mean
      runs: { scenario: published/lease-after-restart, replications: 1 }

- name: etcd#12528
  source: https://github.com/etcd-io/etcd/issues/12528
  machines: etcd 3.4.6, made to stand still for 5 s
  figures:
    - name: leases of 4 s that are lost, although clients renew them
      measured: 1
      unit: ratio
      tolerance: 0
      metric: leases_lost_keys
      divisor: 20
      runs: { scenario: published/stuck-leader, replications: 1 }

- name: etcd#7820
  source: https://github.com/etcd-io/etcd/issues/7820
  machines: not named, and unimportant here
  figures:
    - name: writes after a second member was added that does not run
      measured: 0
      unit: count
      tolerance: 0
      absolute: true
      metric: after_fault_successes
      runs: { scenario: published/unstarted-member, replications: 1 }

- name: etcd#8129
  source: https://github.com/etcd-io/etcd/issues/8129
  machines: not named, and unimportant here
  figures:
    - name: new leaders, if the leader and one follower lose each other
      measured: 0
      unit: count
      tolerance: 0
      absolute: true
      metric: leader_changes
      runs: { scenario: published/cut-link, replications: 1 }

- name: etcd#11396
  source: https://github.com/etcd-io/etcd/issues/11396
  machines: a follower without messages from its leader for 10 s
  figures:
    - name: a watch event comes late there
      measured: 600
      unit: s
      tolerance: 0.5
      metric: watch_event_latency_cut-off_max
      divisor: 1000
      runs:
        scenario: published/cut-link
        set:
          faults: "[{at: 2s, action: cut-link, target: m1, peer: m2, for: 10s}]"
        replications: 1
