//go:build linux

package main

// This file has the steps that the rows of the table of faults name (table_test.go).

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"etcdsim-balancer/internal/etcdtest"
)

const largeKey = "/large/" + secret

func valueOf(bytes int) string { return strings.Repeat("v", bytes) }

// forEachPath visits the paths of all routes.
func (tr *trial) forEachPath(visit func(*etcdtest.Member, *etcdtest.Path)) {
	for _, r := range tr.routes {
		for member, path := range r.paths {
			visit(member, path)
		}
	}
}

// busiestFlows returns each route's connection with the most bytes, by the given count.
func (tr *trial) busiestFlows(bytes func(*etcdtest.Flow) int64) (busiest []*etcdtest.Flow) {
	for _, r := range tr.routes {
		var flows []*etcdtest.Flow
		for _, path := range r.paths {
			flows = append(flows, path.Flows()...)
		}
		busiest = append(busiest, slices.MaxFunc(flows, func(a, b *etcdtest.Flow) int { return int(bytes(a) - bytes(b)) }))
	}
	return busiest
}

// callFlows returns a connection that carries calls for each route. A large put marks that connection.
func (tr *trial) callFlows() []*etcdtest.Flow {
	tr.onAllRoutes(func(r *route) error {
		_, err := r.clients[0].Put(patientContext(tr.T), largeKey, valueOf(50_000))
		return err
	})
	return tr.busiestFlows(func(f *etcdtest.Flow) int64 { return f.RequestBytes.Load() })
}

// watchFlows returns a connection that carries watches for each route. A large event marks that connection.
func (tr *trial) watchFlows() []*etcdtest.Flow {
	tr.awaitWatches(tr.put(watchedKey, valueOf(50_000)))
	time.Sleep(500 * time.Millisecond) // The other routes get the event too.
	return tr.busiestFlows(func(f *etcdtest.Flow) int64 { return f.ResponseBytes.Load() })
}

func block(flows []*etcdtest.Flow) {
	for _, flow := range flows {
		flow.IsBlocked.Store(true)
	}
}

func blockBusiestConnection(tr *trial) { block(tr.callFlows()) }

func blockWatchConnection(tr *trial) { block(tr.watchFlows()) }

func blockAllConnections(tr *trial) {
	tr.forEachPath(func(_ *etcdtest.Member, path *etcdtest.Path) { block(path.Flows()) })
}

// dropBusiestConnection acts like a firewall that has forgotten a connection.
func dropBusiestConnection(tr *trial) {
	flows := tr.callFlows()
	block(flows)
	for _, flow := range flows {
		err := flow.DropRequests()
		if errors.Is(err, syscall.EPERM) {
			tr.Skip(err)
		}
		must(tr.T, err)
	}
}

// blockBehindLoadBalancer is the worst case for each route: the member with most of its watches stops responding to that route.
// The load balancer goes on giving new connections to that member.
func blockBehindLoadBalancer(tr *trial) {
	for i, flow := range tr.watchFlows() {
		tr.routes[i].paths[nil].BlockedMember.Store(flow.Member)
	}
}

func loseLargeResponses(tr *trial) {
	tr.put(largeKey, valueOf(8000))
	tr.loseLargePackets(clientv3.OpGet(largeKey), func(p *etcdtest.Path) *etcdtest.Direction { return &p.Responses })
}

func loseLargeRequests(tr *trial) {
	tr.loseLargePackets(clientv3.OpPut(largeKey, valueOf(8000)), func(p *etcdtest.Path) *etcdtest.Direction { return &p.Requests })
}

// loseLargePackets gives the paths to the leader a wrong MTU. A further client makes a large call every second, which is not counted.
func (tr *trial) loseLargePackets(large clientv3.Op, direction func(*etcdtest.Path) *etcdtest.Direction) {
	for _, r := range tr.routes {
		client, ctx := tr.newClient(r), tr.Context()
		go func() {
			for ; ctx.Err() == nil; time.Sleep(time.Second) {
				go client.Do(ctx, large)
			}
		}()
		direction(r.paths[tr.leader]).HasWrongMTU.Store(true)
	}
}

// A transfer on a thin link takes 7 s, which is over twice the time after which a silent connection is stuck.
const transferBytes, thinBytesPerSec = 1_050_000, 150_000

func downloadOnThinLink(tr *trial) {
	tr.put(largeKey, valueOf(transferBytes))
	tr.forEachPath(func(_ *etcdtest.Member, path *etcdtest.Path) { path.Responses.BytesPerSec.Store(thinBytesPerSec) })
	tr.transfer(clientv3.OpGet(largeKey), 1)
}

func uploadOnThinLink(tr *trial) {
	tr.forEachPath(func(_ *etcdtest.Member, path *etcdtest.Path) { path.Requests.BytesPerSec.Store(thinBytesPerSec) })
	tr.transfer(clientv3.OpPut(largeKey, valueOf(transferBytes)), 1)
}

func listAtOnce(tr *trial) {
	tr.transfer(clientv3.OpGet(largeKey, clientv3.WithPrefix(), clientv3.WithLimit(5)), 4)
}

// transfer makes copies of a large call at once on each route, and waits for them.
func (tr *trial) transfer(op clientv3.Op, copies int) {
	tr.onAllRoutes(func(r *route) error {
		var running sync.WaitGroup
		failures := make([]error, copies)
		for i := range copies {
			running.Go(func() { _, failures[i] = r.clients[0].Do(patientContext(tr.T), op) })
		}
		running.Wait()
		return errors.Join(failures...)
	})
}

// fillStore writes 20 MB, which is more than HTTP/2's flow control lets a stream have in flight.
func fillStore(tr *trial) {
	for i := range 20 {
		tr.put(fmt.Sprint(largeKey, i), valueOf(1_000_000))
	}
}

func hangLeader(tr *trial) { tr.leader.Signal(syscall.SIGSTOP) }

func delayLeader(tr *trial) {
	for _, r := range tr.routes {
		r.paths[tr.leader].Responses.DelayMs.Store(1500)
	}
}

func expectLeaderAvoided(tr *trial) {
	tr.awaitMetric("member_condition", tr.label(tr.leader), `"slow"`)
}

func delayAllByTurns(tr *trial) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 8 {
		for _, m := range tr.members {
			delayMs := 1500 + random.Int64N(1000)
			for _, r := range tr.routes {
				r.paths[m].Responses.DelayMs.Store(delayMs)
			}
		}
		time.Sleep(2 * time.Second)
	}
	tr.forEachPath(func(_ *etcdtest.Member, path *etcdtest.Path) { path.Responses.DelayMs.Store(0) })
}

func expectFewMoves(tr *trial) {
	if moved, streams := int(tr.metric("member_streams_moved_total")), len(tr.tested.watches); moved > 2*streams {
		tr.Errorf("%d streams were moved %d times", streams, moved)
	}
}

// defragmentLeader defragments again and again for 4 s, since the store is small.
func defragmentLeader(tr *trial) {
	for start := time.Now(); time.Since(start) < 4*time.Second; {
		_, err := tr.admin.Defragment(patientContext(tr.T), tr.leader.URL)
		must(tr.T, err)
	}
}

// compactBehindQuietWatches makes sure that a watch fails if it is moved.
func compactBehindQuietWatches(tr *trial) {
	time.Sleep(11 * time.Second)
	for range 3 {
		tr.put(presentKey, secret)
	}
	latest, err := tr.admin.Get(patientContext(tr.T), presentKey)
	must(tr.T, err)
	_, err = tr.admin.Compact(patientContext(tr.T), latest.Header.Revision)
	must(tr.T, err)
}

func pause(process *etcdtest.Process, duration time.Duration) {
	process.Signal(syscall.SIGSTOP)
	time.Sleep(duration)
	process.Signal(syscall.SIGCONT)
}

func pauseFollower(tr *trial) { pause(tr.follower.Process, 8*time.Second) }

// pauseProxies is CPU starvation at its worst.
func pauseProxies(tr *trial) {
	time.Sleep(time.Second)
	tr.onAllRoutes(func(r *route) error {
		if r.proxy != nil {
			pause(r.proxy.Process, 4*time.Second)
		}
		return nil
	})
}

// leaveSnapshotUnread adds a consumer that has stalled, so that flow control stops its stream.
func leaveSnapshotUnread(tr *trial) {
	tr.onAllRoutes(func(r *route) error {
		_, err := tr.newClient(r).Snapshot(tr.Context())
		return err
	})
	time.Sleep(6 * time.Second)
	if tr.metric("member_stuck_connections_total") > 0 {
		tr.Error("a stalled consumer was taken for a stuck connection")
	}
}

// restartProxies acts like systemd: the new process starts when the old process has ended.
func restartProxies(tr *trial) {
	tr.onAllRoutes(func(r *route) error {
		if r.proxy != nil {
			r.proxy.Signal(syscall.SIGTERM)
			r.proxy.Wait()
			tr.launchProxy(r)
		}
		return nil
	})
}

// useLearnerWithoutLeader replaces the follower with a learner, and takes the leader off the endpoints.
func useLearnerWithoutLeader(tr *trial) {
	status, err := tr.admin.Status(patientContext(tr.T), tr.follower.URL)
	must(tr.T, err)
	eventually(tr.T, "the follower is replaced", func(ctx context.Context) error {
		// etcd refuses both calls until its members have been connected for 5 s. The second fails unless the first has taken effect.
		tr.admin.MemberRemove(ctx, status.Header.MemberId)
		_, err := tr.admin.MemberAddAsLearner(ctx, []string{tr.follower.PeerURL()})
		return err
	})
	_, err = tr.dial(tr.leader.URL).Get(patientContext(tr.T), presentKey) // Now the leader has applied the change too.
	must(tr.T, err)
	must(tr.T, tr.follower.Recreate(tr.members, "--initial-cluster-state", "existing"))
	tr.awaitServing(tr.follower)
	tr.endpoints = slices.DeleteFunc(slices.Clone(tr.members), func(m *etcdtest.Member) bool { return m == tr.leader })
}

func (tr *trial) awaitServing(m *etcdtest.Member) {
	client := tr.dial(m.URL)
	eventually(tr.T, m.Name+" serves", func(ctx context.Context) error {
		_, err := client.Get(ctx, presentKey, clientv3.WithSerializable())
		return err
	})
}

// reconnectTime lets every build connect to a member again and poll it.
const reconnectTime = 7 * time.Second

// makeFollowerForeign lets the follower return as a cluster of its own. A restart gives it a higher term than the right cluster has.
func makeFollowerForeign(tr *trial) {
	must(tr.T, tr.follower.Recreate([]*etcdtest.Member{tr.follower}, "--election-timeout", "1500"))
	tr.awaitServing(tr.follower)
	tr.follower.Kill()
	must(tr.T, tr.follower.Start())
	tr.awaitServing(tr.follower)
	time.Sleep(reconnectTime)
}

func expectFollowerExcluded(tr *trial) {
	tr.tested.proxy.awaitLog(tr.T, "is excluded")
	if calls := tr.metric("member_calls_total", tr.label(tr.follower)); calls > 0 {
		tr.Errorf("the excluded member got %v calls", calls)
	}
}

// restoreAll recreates the cluster with the same IDs, lower indexes and another leader.
func restoreAll(tr *trial) {
	for range 300 {
		tr.put(presentKey, secret)
	}
	time.Sleep(3 * time.Second) // The proxies see the high index.
	for _, m := range tr.members {
		m.Kill()
	}
	for _, m := range tr.members {
		timeoutMs := "20000"
		if m == tr.follower {
			timeoutMs = "3000"
		}
		must(tr.T, m.Recreate(tr.members, "--election-timeout", timeoutMs, "--initial-election-tick-advance=false"))
	}
	tr.findLeader()
	time.Sleep(reconnectTime)
}

func expectLeaderFound(tr *trial) { tr.awaitMetric("member_is_leader", tr.label(tr.leader)) }

// loseQuorum leaves only the follower, and waits until it knows no leader.
func loseQuorum(tr *trial) {
	tr.awaitServing(tr.follower)
	for _, m := range tr.members {
		if m != tr.follower {
			m.Kill()
		}
	}
	eventually(tr.T, "the survivor has no leader", func(context.Context) error {
		status, err := tr.follower.Status()
		if err == nil && status.Leader != 0 {
			return errors.New("it has one")
		}
		return err
	})
}

// restoreOne brings the former leader back as a new cluster, and stops the survivor only when the proxies have seen both.
func restoreOne(tr *trial) {
	time.Sleep(3 * time.Second) // The proxies see that the survivor has no leader.
	must(tr.T, tr.leader.Recreate([]*etcdtest.Member{tr.leader}))
	tr.awaitServing(tr.leader)
	time.Sleep(reconnectTime)
	tr.follower.Kill()
	tr.admin = tr.dial(tr.leader.URL)
}
