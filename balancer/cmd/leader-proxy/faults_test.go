//go:build linux

package main

// These tests inject faults into real etcd. They wait for outcomes, and assume nothing about how long those take.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"etcdsim-balancer/internal/etcdtest"
	"etcdsim-balancer/pickleader"
)

// A caller is a client that keeps calling.
type caller struct {
	name string
	puts atomic.Int64
}

// awaitPuts waits until each caller has had two more successful puts. The first may have begun earlier.
func awaitPuts(t *testing.T, when string, callers ...*caller) {
	t.Helper()
	var targets []int64
	for _, c := range callers {
		targets = append(targets, c.puts.Load()+2)
	}
	for i, c := range callers {
		eventually(t, c.name+" writes "+when, func(context.Context) error {
			if c.puts.Load() < targets[i] {
				return errors.New("too few puts have succeeded")
			}
			return nil
		})
	}
}

func leaderOf(t *testing.T, cluster *etcdtest.Cluster, except *etcdtest.Member) *etcdtest.Member {
	t.Helper()
	leader, _, err := cluster.Leader(except)
	must(t, err)
	return leader
}

// All policies, through the proxy and as dial options, work on the same keys while one leader after another fails.
func TestHistoriesStayLinearizableThroughFaults(t *testing.T) {
	t.Parallel()
	cluster := etcdtest.NewCluster(t, etcdtest.Options{Members: 3})
	leaderOf(t, cluster, nil)

	var h history
	var callers []*caller
	var calling sync.WaitGroup
	ctx, stopCalling := context.WithCancel(t.Context())
	defer stopCalling()
	addCaller := func(name string, client *clientv3.Client) {
		c := &caller{name: name}
		callers = append(callers, c)
		h.watch(t, client)
		calling.Go(func() { h.keepCalling(ctx, client, &c.puts) })
	}
	for _, policy := range []string{"follow-leader", "nearest-healthy", "pick-leader", "writes-to-leader", "round-robin"} {
		addCaller("the proxy with "+policy, startProxy(t, cluster.URLs(), "--policy", policy).client(t))
	}
	for _, policy := range pickleader.Policies() {
		addCaller(string(policy), etcdtest.NewClient(t, cluster.URLs(), append(policy.DialOptions(), pickleader.MoveStreams())...))
	}
	awaitPuts(t, "at first", callers...)

	must(t, cluster.MoveLeader())
	awaitPuts(t, "after a transfer", callers...)

	for _, fault := range []struct {
		name         string
		inject, heal func(*etcdtest.Member)
		keepsLeader  bool
	}{
		{name: "a crash", inject: (*etcdtest.Member).Kill, heal: func(m *etcdtest.Member) { must(t, m.Start()) }},
		{
			name:   "a pause",
			inject: func(m *etcdtest.Member) { m.Signal(syscall.SIGSTOP) },
			heal:   func(m *etcdtest.Member) { m.Signal(syscall.SIGCONT) },
		},
		{
			name:   "a partition from the peers",
			inject: func(m *etcdtest.Member) { m.CutFromPeers.Store(true) },
			heal:   func(m *etcdtest.Member) { m.CutFromPeers.Store(false) },
		},
		{
			name:        "a partition from the clients",
			inject:      func(m *etcdtest.Member) { m.CutFromClients.Store(true) },
			heal:        func(m *etcdtest.Member) { m.CutFromClients.Store(false) },
			keepsLeader: true,
		},
	} {
		leader := leaderOf(t, cluster, nil)
		fault.inject(leader)
		if !fault.keepsLeader {
			leaderOf(t, cluster, leader)
		}
		awaitPuts(t, "during "+fault.name, callers[0], callers[1])
		fault.heal(leader)
		awaitPut(t, "at the former leader after "+fault.name, etcdtest.NewClient(t, []string{leader.URL}))
		awaitPuts(t, "after "+fault.name, callers...)
	}

	stopCalling()
	calling.Wait()
	must(t, h.check(t, etcdtest.NewClient(t, cluster.URLs())))
	t.Logf("%d operations, of which %d succeeded", len(h.operations), len(h.settled(nil)))
}

func TestStreamsMoveAwayFromAHungLeader(t *testing.T) {
	t.Parallel()
	cluster := etcdtest.NewCluster(t, etcdtest.Options{Members: 3})
	proxy := startProxy(t, cluster.URLs(), withMetrics...)
	leader := leaderOf(t, cluster, nil)
	metric := func(name string) float64 {
		return proxy.metrics(t)[fmt.Sprintf("%s{member=%q}", name, leader.Address())]
	}

	// Each client has one watch stream. Add clients until two of the streams are at the leader.
	var h history
	eventually(t, "the leader has streams", func(context.Context) error {
		if h.watch(t, proxy.client(t)); metric("member_streams") < 2 {
			return errors.New("it has fewer than 2")
		}
		return nil
	})
	// Without the proxy, one stream for each member.
	withOptions := etcdtest.NewClient(t, cluster.URLs(), append(pickleader.FollowLeader.DialOptions(), pickleader.MoveStreams())...)
	eventually(t, "the client knows the leader", func(ctx context.Context) error {
		return cluster.CheckSpread(ctx, withOptions, clientv3.OpGet(prefix), 1)
	})
	for range cluster.Members {
		h.watch(t, clientv3.NewWatcher(withOptions))
	}

	writer := &caller{name: "the writer"}
	var calling sync.WaitGroup
	ctx, stopCalling := context.WithCancel(t.Context())
	defer stopCalling()
	client := proxy.client(t)
	calling.Go(func() { h.keepCalling(ctx, client, &writer.puts) })
	awaitPuts(t, "at first", writer)

	leader.Signal(syscall.SIGSTOP)
	awaitPuts(t, "while the leader hangs", writer)
	stopCalling()
	calling.Wait()

	// The member is still paused, so a watch that stayed there could not catch up.
	must(t, h.check(t, etcdtest.NewClient(t, []string{leaderOf(t, cluster, leader).URL})))
	if moved, left := metric("member_streams_moved_total"), metric("member_streams"); moved < 2 || left > 0 {
		t.Errorf("the proxy has moved %v streams, and left %v", moved, left)
	}

	leader.Signal(syscall.SIGCONT)
	eventually(t, "the member is used again", func(context.Context) error {
		if metric("member_in_rotation") == 0 {
			return errors.New("it is not in the rotation")
		}
		return nil
	})
}

// Each of these bugs sits between a client and the proxy, where the client cannot tell it from a bug of the proxy.
func TestChecksCatchABrokenProxy(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		bug  grpc.DialOption
		want error
	}{
		"no bug":           {grpc.EmptyDialOption{}, nil},
		"repeats writes":   {grpc.WithChainUnaryInterceptor(repeatCalls), errRepeatedWrite},
		"caches reads":     {grpc.WithChainUnaryInterceptor(cacheReads()), errNotLinearizable},
		"loses an event":   {editFirstEvent(func(r *pb.WatchResponse) { r.Events = r.Events[1:] }), errWrongEvents},
		"repeats an event": {editFirstEvent(func(r *pb.WatchResponse) { r.Events = append(r.Events[:1:1], r.Events...) }), errWrongEvents},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := etcdtest.NewCluster(t, etcdtest.Options{Members: 1})
			leaderOf(t, cluster, nil)
			client := startProxy(t, cluster.URLs()).client(t, c.bug)
			var h history
			h.watch(t, client)
			for range 2 {
				must(t, h.put(patientContext(t), client, "key"))
				must(t, h.get(patientContext(t), client, "key"))
			}
			if err := h.check(t, etcdtest.NewClient(t, cluster.URLs())); !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
}

func repeatCalls(ctx context.Context, method string, request, response any, conn *grpc.ClientConn,
	invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	invoke(ctx, method, request, response, conn, options...)
	return invoke(ctx, method, request, response, conn, options...)
}

func cacheReads() grpc.UnaryClientInterceptor {
	var cached *pb.RangeResponse
	return func(ctx context.Context, method string, request, response any, conn *grpc.ClientConn,
		invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
		err := invoke(ctx, method, request, response, conn, options...)
		if read, ok := response.(*pb.RangeResponse); ok {
			cached = cmp.Or(cached, read)
			read.Kvs = cached.Kvs
		}
		return err
	}
}

// editFirstEvent edits the first watch response that has events.
func editFirstEvent(edit func(*pb.WatchResponse)) grpc.DialOption {
	return grpc.WithChainStreamInterceptor(func(ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string,
		open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
		stream, err := open(ctx, desc, conn, method, options...)
		return &editedStream{ClientStream: stream, edit: edit}, err
	})
}

type editedStream struct {
	grpc.ClientStream
	edit func(*pb.WatchResponse)
	once sync.Once
}

func (s *editedStream) RecvMsg(message any) error {
	err := s.ClientStream.RecvMsg(message)
	if response := message.(*pb.WatchResponse); len(response.Events) > 0 {
		s.once.Do(func() { s.edit(response) })
	}
	return err
}
