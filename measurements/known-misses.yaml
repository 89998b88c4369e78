# Rows of `etcdsim reproduce` that are outside their tolerance, grouped by cause. Those that matter most come first.
# expected: the simulated value of each row, by its name and the values of its cell. A row that gets worse than this fails.

- suite: failures
  cause: "The median API latency was off in all six trials of verify with Kubernetes, by 3 to 6 ms for updates. These
    trials did not record what the harness's own client and packet switch add, which is 1 to 3 ms with etcd alone.
    Lists are 20 ms faster or slower depending on when they are sent: in all but leader-without-peers, the real probe
    sent them with the updates, and the simulated one between them."
  expected:
    list_latency_median, leader-loses-power: 36.8
    list_latency_median, leader-stopped: 39.4
    list_latency_median, leader-without-peers: 29.2
    list_latency_median, link-cut: 30.9
    list_latency_median, stacked-local-crash: 43.3
    list_latency_median, stacked-local-pause: 46.3
    update_latency_median, leader-loses-power: 15.8
    update_latency_median, leader-stopped: 16
    update_latency_median, leader-without-peers: 16.1
    update_latency_median, link-cut: 16
    update_latency_median, stacked-local-crash: 13.9
    update_latency_median, stacked-local-pause: 14

- suite: failures
  cause: These are off by one call and by 2 ms. In the trials, one update was in flight when the member was
    killed, and here none is. The cause of the slower puts has not been found.
  expected:
    "failed calls, stacked: leader killed": 0
    put_latency_median, two-leaders-in-a-row: 17

- suite: failures
  cause: After the isolated leader had returned, real requests kept failing for about 6 s longer than in any run. The cause
    has not been found.
  expected:
    errors, leader-isolated: 298
    recovery, leader-isolated: 31.1

- suite: failures
  cause: This lies just outside its limits, and was inside with other random numbers. The simulated runs vary by more than
    the excess.
  expected:
    "without scheduler, stacked: silent 60 s": 6.61

- suite: failures
  cause: After a leader's pause of 20 s, the scheduler is away for 5 s longer than measured. The runs vary by about as much, so
    chance is the probable cause, but that has not been shown.
  expected:
    without scheduler, leader paused 20 s: 9

- suite: operations
  cause: One of six real defragmentations of 517 MB outlasted the clients' timeout of 5 s, and requests failed. The
    simulated ones vary less and stay below it, so none fail.
  expected:
    failed requests, defragment, 516.9MB, 516.9MB: 0

- suite: overload
  cause: In this recording, the overloaded leader served half as many large reads as here, and was replaced within seconds in most
    runs. The simulated one never is. The real one was probably starved of CPU time, since another kept its leadership under the same
    load on an idle machine, and lost it beside 20 busy loops. The recording does not say what else ran.
  expected:
    client bytes sent by the leader, overload: 118000000
    runs in which the leader changes, overload: 0
    gets, overload: 167
    WAL bytes, relative to the idle cluster, overload: 0.973
    peer bytes, relative to the idle cluster, overload: 1.15

- suite: packet-loss
  cause: With 2 % of loss at 200 requests per second, the median request took 3 ms longer than here. At the lower rates, the
    difference is about 1 ms or less. The cause has not been found.
  expected:
    lget_latency_median, loss-2-at-200: 14.9
    put_latency_median, loss-2-at-200: 15.1

- suite: crossover
  cause: Under a CPU quota, a few clients that read through the leader alone are too slow. Real members probably run more
    ReadIndex rounds, each for fewer reads, where they share cores.
  expected:
    leader alone, relative to round robin, lget, 8: 0.799

- suite: crossover
  cause: Under a CPU quota, eight writers gained 8 % from using the leader alone, and here gain nothing. The cause has not been found.
  expected:
    leader alone, relative to round robin, put, 8: 0.991

- suite: pairs
  cause: At 1000 writes per second, both cores were 98 % busy. Latency then depends on the last few percent of CPU time,
    and two real runs differ by a fifth. The recording does not say when other programs ran.
  expected:
    lget, median, lan-disk-1000, etcd1: 22.6
    put, median, lan-disk-1000, etcd1: 23.3

- suite: pairs
  cause: Linearizable reads are about a fifth too fast on a busy machine. The recording does not say when other programs ran.
  expected:
    lget, median, farmember-disk-200, etcd1, the leader: 2.03
    lget, median, lan-disk-200-extensive, etcd3, the leader: 1.91

- suite: pairs
  cause: A serializable read takes too long, as in the suite twins.
  expected:
    sget, median, lan-disk-1000, etcd3: 5.92

- suite: twins
  cause: Serializable reads take too long, above all on a busy machine. They need little CPU time, and a real kernel lets
    such short work preempt other work; here it waits for its turn.
  expected:
    sget, median, lan-disk-1000, etcd1: 8.39
    sget, median, lan-disk-1000, etcd3: 7.64
    sget, median, slowleader-disk-100, etcd3: 1.29

- suite: twins
  cause: Requests are 20 to 30 % too fast on a busy machine, as in the suite pairs.
  expected:
    lget, median, farmember-disk-200, etcd2: 2.8
    lget, median, lan-disk-1000, etcd1: 24.2
    put, median, lan-disk-1000, etcd1: 23.5
    sget, median, rtt10-disk-200-long, etcd3: 1.07
    lget, median, farmember-disk-200, etcd1, the leader: 1.89

- suite: published
  cause: The disk in etcd's documentation is rated at 24 MB/s, as in the scenario. For the two seconds of the benchmark,
    it took more.
  expected:
    1000 clients write to the leader, etcd.io: 24100
    1000 clients write, etcd.io: 30100

- suite: published
  cause: With an RTT of 22.8 ms, a thousand clients in a closed loop can read 44,000 times per second. The real reads took
    9 ms longer on average, while the members were nearly idle. The report says nothing about the clients' machine.
  expected:
    1000 clients read serializably, with TLS, etcd#13053: 44000

- suite: published
  cause: A write from the other site takes two RTTs, which are 40 ms. Nothing in the report explains the rest.
  expected:
    a write, if the leader is at the other site, etcd#11836: 42.9

- suite: published
  cause: The report is of one election, which took 60 s. Simulated ones take 16 to 79 s, and less on average.
  expected:
    no leader when a follower is back, etcd#12959: 27.2

- suite: published
  cause: The simulated follower sends the watch event as soon as it hears from a leader again. The reported ten minutes
    have another cause.
  expected:
    a watch event comes late there, etcd#11396: 13.2

- suite: published
  cause: The report does not say how often a lease is lost, and this row has a single run. The stuck leader answers renewals
    until another is elected, so it depends on the timing whether few of the 20 leases are lost or all. Three trials of verify
    on etcd 3.4.23 lost 1, 20 and 12. Forty simulated runs lose 12.9 on average, and this one loses 1.
  expected:
    leases of 4 s that are lost, although clients renew them, etcd#12528: 0.05

- suite: read-index
  cause: The slowest 5 % of the measured writes took at least 11 to 16 ms longer than the median, and the reads only 1 to
    3 ms. The disk probably had slow phases, which this scenario does not simulate.
  expected:
    "put mean, put, {name: fixed, to: follower}, 50/s": 80.1
    "put mean, put, {name: fixed, to: leader}, 5/s": 48.7
    "put mean, put, {name: fixed, to: leader}, 50/s": 49

- suite: latency
  cause: Without a network delay, the disk decides. Watch events were measured while it was slower than for the other rows.
  expected:
    "watch event, follower to itself, {name: fixed, to: follower}, 0ms": 3.81
    "watch event, follower to leader, {name: fixed, to: follower}, 0ms": 3.46

- suite: throughput
  cause: With 1000 clients, serializable reads at a follower are too fast. The measurements scatter, since the same reads ran 36 % faster
    at the leader than at a follower, which here makes no difference.
  expected:
    operations, sget, follower, 1000: 8560
    latency, sget, follower, 1000: 115
    a follower's CPU time per operation, sget, follower, 1000: 83.3

- suite: leader-transfer
  cause: The measured median is that of three transfers, with gaps of 18 to 93 ms.
  expected:
    longest gap in the others, median, 0ms: 58.3

- suite: stability
  cause: Only a range of 2 to 12 s was recorded. The simulated median is inside it, but under half of its midpoint.
  expected:
    "time to a new leader after a kill, median (measured: 2 to 12 s), 300ms, crash": 3450

- suite: paused
  cause: Two puts in three real runs succeeded although they were sent in the second in which the leader was stopped. Here
    hardly any do.
  expected:
    successful puts, of 20 sent in second 2, leader: 0.0625

- suite: kubernetes
  cause: These requests come from timers of half a minute to three minutes, so each measured window has only a few of them.
  expected:
    "etcd_requests: get ranges/servicenodeports, 0 nodes, 0 pods/s": 0.00667
    "etcd_requests: get ranges/serviceips, 0 nodes, 0 pods/s": 0.00667
    "etcd_requests: list services/specs, 0 nodes, 0 pods/s": 0.00667
    "etcd_requests: status, 100 nodes, 0 pods/s": 0.0811
    "etcd_requests: get ranges/serviceips, 100 nodes, 2 pods/s": 0.00667
    "etcd_requests: get ranges/servicenodeports, 100 nodes, 2 pods/s": 0.00667
    "etcd_requests: list services/specs, 100 nodes, 2 pods/s": 0.00667

- suite: verify
  cause: The clients' only member was stopped while a peer's packets were dropped, and it served nothing until the end. In
    one of eleven repeats, that member of 3.4.23 handed over at once and then took 23 s to exit; the other ten agree.
    What it waited for is not known.
  expected:
    operations, random-1-27: 1190
    errors, random-1-27: 521
    no_writes, random-1-27: 15.6
    leader_changes, random-1-27: 4

- suite: verify
  cause: Real closed loops completed 4 to 16 % fewer requests. Several trials shared two virtual cores, which is the probable
    cause, since two closed loops without faults that ran alone on etcd 3.6 agreed.
  expected:
    operations, random-1-05: 1500
    operations, random-1-10: 770
    operations, random-1-15: 622
    operations, random-1-16: 1010
    operations, random-1-21: 335
    operations, random-1-22: 1170
    operations, random-1-28: 789
    operations, random-1-32: 799
    operations, random-1-37: 1150
    operations, random-1-39: 747

- suite: verify
  cause: "In five trials, requests were slightly slower than here: the median put by 1.2 to 2 ms, or 8 to 18 requests
    over 200 ms. Several trials shared two virtual cores, which is the probable cause."
  expected:
    put_latency_median, random-1-03: 12.2
    put_latency_median, random-1-16: 10.9
    put_latency_median, random-1-37: 10.9
    over_200ms, random-1-08: 0
    over_200ms, random-1-25: 0

- suite: clientv3
  cause: A leader that wakes from a pause proposes its revocations in a race with its successor's messages. The model has the
    same odds for all releases. In Debian's build of 3.4.23 the messages won less often, so fewer healthy leases were revoked.
  expected:
    leases_revoked_early_ttl15, lease-leader-paused, 3.6.14, 3.4.23: 3.25

- suite: lease-expiry
  cause: Real etcd proposes the revocations of one check concurrently, so the oldest lease can be revoked late in its batch. The model
    revokes the oldest first, which is the probable cause.
  expected:
    latest expiry, steady: 0.541

- suite: lease-expiry
  cause: If leases expire twice as fast as etcd can revoke them, more requests time out in the model than on real members, and the
    successful writes are faster. The model ends in an outage of 25 s, which one of the two trials, with 64 errors, cannot
    have had. The other had 526 errors. The cause is not known.
  expected:
    write, median, overload: 3680
    errors, overload: 782

- suite: maintenance
  cause: A member that returns far behind, on a narrow link, serves clients too early. It is ready after one ReadIndex round, and then
    still lacks the entries that were written meanwhile. Why a real member fails fewer requests is not known.
  expected:
    failed requests, return-behind: 12.8

- suite: maintenance
  cause: The outage of a second voter is a second too short, probably because a simulated member with an empty database starts at once.
    At 50 requests per second, that second decides how many requests reach their timeout.
  expected:
    failed requests, grow-from-one-empty: 39.8

- suite: maintenance
  cause: A replacement fails one or two requests too few. The simulated operator kills the old member at the moment of its removal,
    whereas the real one probably ran on a little longer.
  expected:
    failed requests, replace-live: 1
    failed requests, replace-dead: 0.6

- suite: disks
  cause: A slow member that saves a snapshot every 50 entries, or compacts every 2 s, is slower than simulated. Both are races for Go's
    unfair mutexes. After syncing a snapshot, real etcd waits for about three syncs of the WAL, and the model for at most two. In 14 of
    18 compactions, the timer of the next commit had fired meanwhile and got the lock first, whereas the model applies its backlog
    first. No fixed order of the waiters fits the trials.
  expected:
    put_latency_median, own-snapshots: 833
    over_1s, own-snapshots: 355
    over_1s, compactions: 34
    no_writes, compactions: 0

- suite: disks
  cause: A slow member that catches up or defragments fails about 10 % more or fewer requests than simulated, and one that is far behind
    is slower. The model has the syncs that were traced after a received snapshot and in a defragmentation. The cause of the remaining
    differences has not been found.
  expected:
    over_1s, far-behind: 148
    no_writes, far-behind: 3.13
    errors, received-snapshot: 202
    errors, snapshot-from-locked-leader: 220

- suite: disks
  cause: The fsync times of these scenarios were sampled on a busy machine, and the trials ran on an idle one, which makes three
    simulated medians about twice as long. The median that is too short has not been explained.
  expected:
    put_latency_median, far-behind: 14.5
    put_latency_median, received-snapshot: 16.7
    put_latency_median, snapshot-from-locked-leader: 13.2
    lget_latency_median, snapshot-from-locked-leader: 8.86

- suite: disks
  cause: Puts of 100 kB are 3 ms too fast. The cost of a byte was fitted on another machine, which is the probable cause.
  expected:
    put_latency_median, new-wal-file: 18.1

- suite: disks
  cause: Lease renewals are about 1.4 ms too slow in nearly all drawn trials. The comparison adds the harness's overhead for a whole
    call, but a renewal is only a message on an open stream.
  expected:
    lease_keep_alive_latency_median, disk-174-02: 11.4
    lease_keep_alive_latency_median, disk-174-18: 20.2

- suite: costs
  cause: Small calls in a closed loop cost up to three times as much as on that machine, typically twice. Their costs are calibrated on etcd 3.4.23 on a slower
    machine, and on requests at fixed rates.
  expected:
    CPU time of the leader, serializable-get, leader, off, 256B, 50/1: 145
    CPU time of the leader, serializable-get, leader, off, 10000B, 50/1: 157
    CPU time of the leader, get, leader, off, 256B, 50/1: 208
    CPU time of the leader, get, leader, off, 10000B, 50/1: 221
    CPU time of the follower, get, follower, off, 256B, 50/1: 211
    CPU time of the follower, get, follower, off, 10000B, 50/1: 220
    CPU time of the leader, put, follower, off, 256B, 50/1: 144
    CPU time of the leader, txn, follower, off, 256B, 50/1: 144
    CPU time of the leader, renew-once, leader, off, 0B, 50/1: 96.8
    CPU time of the leader, serializable-get, leader, on, 256B, 50/1: 298
    CPU time of the leader, serializable-get, leader, on, 10000B, 50/1: 324
    CPU time of the leader, get, leader, on, 256B, 50/1: 362
    CPU time of the leader, get, leader, on, 10000B, 50/1: 379
    CPU time of the follower, get, follower, on, 256B, 50/1: 364
    CPU time of the leader, put, follower, on, 256B, 50/1: 284
    CPU time of the follower, put, follower, on, 256B, 50/1: 323
    CPU time of the leader, put, follower, on, 10000B, 50/1: 332
    CPU time of the leader, txn, follower, on, 256B, 50/1: 291
    CPU time of the leader, renew-once, leader, on, 0B, 50/1: 254
    CPU time of the leader, serializable-get, leader, off, 256B, 50/10: 151
    CPU time of the leader, serializable-get, leader, off, 256B, 50/50: 178
    CPU time of the leader, serializable-get, leader, on, 256B, 50/50: 360
    CPU time of the leader, get, leader, off, 256B, 50/10: 221
    CPU time of the leader, get, leader, off, 256B, 50/50: 272
    CPU time of the leader, get, leader, on, 256B, 50/50: 428

- suite: costs
  cause: A member that only takes part in another member's reads or writes needs too little CPU time. Simulated batches and ReadIndex
    rounds are larger than real ones. The error is at most 0.3 ms per list, and under 0.1 ms per other call.
  expected:
    CPU time of the follower, get, leader, off, 256B, 50/1: 2.34
    CPU time of the follower, get, leader, off, 10000B, 50/1: 2.06
    CPU time of the follower, get, leader, off, 100000B, 50/1: 12.2
    CPU time of the leader, get, follower, off, 256B, 50/1: 11.8
    CPU time of the leader, get, follower, off, 10000B, 50/1: 11.3
    CPU time of the leader, get, follower, off, 100000B, 50/1: 23.6
    CPU time of the follower, txn, leader, off, 256B, 50/1: 41.7
    CPU time of the leader, list, follower, off, 1000 x 256B, 4/1: 132
    CPU time of the leader, list, follower, off, 200 x 10000B, 4/1: 195
    CPU time of the leader, list, follower, off, 1000 x 10000B, 4/1: 268
    CPU time of the leader, list, follower, off, 50 x 100000B, 4/1: 264
    CPU time of the follower, get, leader, on, 256B, 50/1: 3.44
    CPU time of the follower, get, leader, on, 10000B, 50/1: 5.28
    CPU time of the follower, get, leader, on, 100000B, 50/1: 14.5
    CPU time of the leader, get, follower, on, 256B, 50/1: 10.4
    CPU time of the leader, get, follower, on, 10000B, 50/1: 12.3
    CPU time of the leader, get, follower, on, 100000B, 50/1: 31
    CPU time of the follower, put, leader, on, 256B, 50/1: 43.1
    CPU time of the follower, put, leader, on, 10000B, 50/1: 107
    CPU time of the follower, txn, leader, on, 256B, 50/1: 42.8
    CPU time of the follower, txn, leader, on, 10000B, 50/1: 99.2
    CPU time of the leader, list, follower, on, 1000 x 256B, 4/1: 134
    CPU time of the leader, list, follower, on, 200 x 10000B, 4/1: 279
    CPU time of the leader, renew-once, follower, on, 0B, 50/1: 61.2
    CPU time of the follower, get, leader, off, 256B, 50/10: 2.52
    CPU time of the follower, get, leader, off, 256B, 50/50: 2.05
    CPU time of the follower, get, leader, on, 256B, 50/50: 4.49
    CPU time of the follower, put, leader, on, 256B, 50/50: 42.2

- suite: costs
  cause: Writes of 100 kB varied by up to a factor of 4.5 between the five trials, most of all with TLS. Probably, the cost of new
    memory varies on this virtual machine.
  expected:
    CPU time of the leader, put, leader, on, 100000B, 50/1: 1520
    CPU time of the follower, put, leader, on, 100000B, 50/1: 711
    CPU time of the leader, put, follower, on, 100000B, 50/1: 1010
    CPU time of the follower, txn, leader, on, 100000B, 50/1: 719
    CPU time of the leader, txn, follower, on, 100000B, 50/1: 870
    CPU time of the follower, txn, follower, on, 100000B, 50/1: 1560

- suite: costs
  cause: The cause of these has not been found.
  expected:
    CPU time of the follower, watch, follower, off, 10000B, 100/10: 39.7
    CPU time of the follower, watch, follower, on, 256B, 100/10: 44.3
    CPU time of the follower, watch with previous values, follower, on, 256B, 100/10: 48.5
    CPU time of the follower, watch, follower, off, 256B, 100/30: 26.2
    CPU time of the follower, watch, follower, on, 256B, 100/100: 102
