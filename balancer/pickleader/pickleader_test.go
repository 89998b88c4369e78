package pickleader_test

// These tests run clientv3 against fake members in virtual time, so they can say exactly when a policy polls and reacts.

import (
	"context"
	"fmt"
	"maps"
	"net"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"

	"etcdsim-balancer/pickleader"
)

// fakeCluster has the members m1, m2 and m3, whose IDs are 1, 2 and 3. At first m1 leads.
type fakeCluster struct {
	t            *testing.T
	members      map[string]*fakeMember
	leader, term atomic.Uint64
}

type fakeMember struct {
	pb.UnimplementedKVServer
	pb.UnimplementedMaintenanceServer
	cluster  *fakeCluster
	id       uint64
	listener *bufconn.Listener

	hangs, isLearner, dropsStatus atomic.Bool
	delayMs                       atomic.Int64
	polls, streams                atomic.Int64
}

// inVirtualTime runs a test with a new cluster.
func inVirtualTime(t *testing.T, test func(*testing.T, *fakeCluster)) {
	// In Go 1.26, the race detector itself crashes if two threads fire virtual timers at once (https://go.dev/issue/78156).
	// It finds races between goroutines on one thread too.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, func(t *testing.T) {
		c := &fakeCluster{t: t, members: map[string]*fakeMember{}}
		c.elect(1)
		for id := uint64(1); id <= 3; id++ {
			m := &fakeMember{cluster: c, id: id, listener: bufconn.Listen(1 << 16)}
			c.members[fmt.Sprint("m", id)] = m
			server := grpc.NewServer()
			pb.RegisterKVServer(server, m)
			pb.RegisterMaintenanceServer(server, m)
			pb.RegisterWatchServer(server, m)
			go server.Serve(m.listener)
			t.Cleanup(server.Stop)
		}
		test(t, c)
	})
}

func (c *fakeCluster) elect(id uint64) {
	c.leader.Store(id)
	c.term.Add(1)
}

func (c *fakeCluster) dialer() grpc.DialOption {
	return grpc.WithContextDialer(func(ctx context.Context, name string) (net.Conn, error) {
		return c.members[name].listener.DialContext(ctx)
	})
}

// client returns a client that has had a second to connect and to find the leader.
func (c *fakeCluster) client(options ...grpc.DialOption) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{
		Endpoints:   slices.Collect(maps.Keys(c.members)),
		DialOptions: append(options, c.dialer()),
		Logger:      zap.NewNop(),
	})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { client.Close() })
	time.Sleep(time.Second)
	return client
}

// keepWatching holds a watch stream, and like clientv3 opens another after Unavailable. clientv3's own Watcher waits on a
// global channel, which would stop virtual time.
func (c *fakeCluster) keepWatching(client *clientv3.Client) {
	go func() {
		for {
			stream, err := pb.NewWatchClient(client.ActiveConnection()).Watch(c.t.Context())
			if err == nil {
				err = stream.Send(&pb.WatchRequest{})
			}
			for err == nil {
				_, err = stream.Recv()
			}
			if status.Code(err) != codes.Unavailable {
				return
			}
		}
	}()
}

func (m *fakeMember) header() *pb.ResponseHeader {
	select {
	case <-time.After(time.Duration(m.delayMs.Load()) * time.Millisecond):
	case <-m.cluster.t.Context().Done():
	}
	if m.hangs.Load() {
		<-m.cluster.t.Context().Done() // It hangs until the end of the test.
	}
	return &pb.ResponseHeader{ClusterId: 7, MemberId: m.id, RaftTerm: m.cluster.term.Load()}
}

func (m *fakeMember) Status(_ context.Context, _ *pb.StatusRequest) (*pb.StatusResponse, error) {
	m.polls.Add(1)
	if m.dropsStatus.Load() {
		return nil, status.Error(codes.Unavailable, "the connection has broken")
	}
	header := m.header()
	return &pb.StatusResponse{Header: header, Leader: m.cluster.leader.Load(), RaftTerm: header.RaftTerm, IsLearner: m.isLearner.Load()}, nil
}

func (m *fakeMember) Range(_ context.Context, _ *pb.RangeRequest) (*pb.RangeResponse, error) {
	return &pb.RangeResponse{Header: m.header()}, nil
}

func (m *fakeMember) Put(_ context.Context, request *pb.PutRequest) (*pb.PutResponse, error) {
	switch string(request.Key) {
	case "no such lease":
		return nil, rpctypes.ErrGRPCLeaseNotFound
	case "unavailable":
		return nil, rpctypes.ErrGRPCLeaderChanged
	}
	return &pb.PutResponse{Header: m.header()}, nil
}

func (m *fakeMember) Watch(stream pb.Watch_WatchServer) error {
	m.streams.Add(1)
	defer m.streams.Add(-1)
	for {
		if _, err := stream.Recv(); err != nil {
			return err
		}
		stream.Send(&pb.WatchResponse{Header: m.header(), Created: true})
	}
}

// expectWritesAt makes three puts, which round robin would spread over all members.
func expectWritesAt(t *testing.T, client *clientv3.Client, want ...uint64) {
	t.Helper()
	var got []uint64
	for range 3 {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		response, err := client.Put(ctx, "key", "")
		cancel()
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, response.Header.MemberId)
	}
	if slices.Sort(got); !slices.Equal(slices.Compact(got), want) {
		t.Errorf("the writes went to %v, want %v", got, want)
	}
}

func TestClientsShareOnePollWhichEndsWithTheLastOfThem(t *testing.T) {
	for _, policy := range pickleader.Policies() {
		inVirtualTime(t, func(t *testing.T, c *fakeCluster) {
			var clients []*clientv3.Client
			for range 3 {
				clients = append(clients, c.client(policy.DialOptions()...))
			}
			// Polls per minute, after each client has closed. The survivors must not depend on the first one's connections.
			perMinute := int64(12)
			if policy == pickleader.FollowLeader || policy == pickleader.NearestHealthy {
				perMinute = 30
			}
			for i, want := range []int64{perMinute, perMinute, 0} {
				clients[i].Close()
				c.members["m2"].polls.Store(0)
				time.Sleep(time.Minute)
				if got := c.members["m2"].polls.Load(); got != want {
					t.Errorf("%s: %d polls in a minute after %d clients have closed, want %d", policy, got, i+1, want)
				}
			}
		})
	}
}

func TestPickLeaderFindsANewLeaderAtTheRegularPoll(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, c *fakeCluster) {
		client := c.client(pickleader.PickLeader.DialOptions()...)
		c.elect(2)
		expectWritesAt(t, client, 1)
		time.Sleep(3900 * time.Millisecond)
		expectWritesAt(t, client, 1)
		time.Sleep(200 * time.Millisecond)
		expectWritesAt(t, client, 2)
	})
}

func TestFollowLeaderFindsANewLeaderAtOnce(t *testing.T) {
	for sign, show := range map[string]func(*fakeCluster, *clientv3.Client){
		"a new term in a response": func(c *fakeCluster, client *clientv3.Client) { client.Put(client.Ctx(), "key", "") },
		"a new term on a stream":   func(c *fakeCluster, client *clientv3.Client) { c.keepWatching(client) },
		"a failed call":            func(c *fakeCluster, client *clientv3.Client) { client.Put(client.Ctx(), "unavailable", "") },
		"a slow call": func(c *fakeCluster, client *clientv3.Client) {
			c.members["m1"].hangs.Store(true)
			go client.Put(client.Ctx(), "key", "")
			time.Sleep(250 * time.Millisecond)
		},
	} {
		t.Run(sign, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T, c *fakeCluster) {
				client := c.client(pickleader.FollowLeader.DialOptions()...)
				c.elect(2)
				show(c, client)
				synctest.Wait()
				expectWritesAt(t, client, 2)
			})
		})
	}
}

func TestFailingCallsCauseNoPollStorm(t *testing.T) {
	// The regular polls, or one per second and a burst of 8.
	for key, want := range map[string]int64{"no such lease": 30, "unavailable": 68} {
		inVirtualTime(t, func(t *testing.T, c *fakeCluster) {
			client := c.client(pickleader.FollowLeader.DialOptions()...)
			c.members["m2"].polls.Store(0)
			for range 600 {
				client.Put(t.Context(), key, "")
				time.Sleep(100 * time.Millisecond)
			}
			if got := c.members["m2"].polls.Load(); got < want-1 || got > want+1 {
				t.Errorf("%s: %d polls in a minute, want %d", key, got, want)
			}
		})
	}
}

func TestStreamsOfAHungMemberMoveOnlyOnRequest(t *testing.T) {
	for name, c := range map[string]struct {
		options       []grpc.DialOption
		before, after int64
	}{
		"follow-leader":                  {pickleader.FollowLeader.DialOptions(), 1, 1},
		"follow-leader with MoveStreams": {append(pickleader.FollowLeader.DialOptions(), pickleader.MoveStreams()), 1, 0},
		"pick-leader with MoveStreams":   {append(pickleader.PickLeader.DialOptions(), pickleader.MoveStreams()), 3, 3},
	} {
		inVirtualTime(t, func(t *testing.T, cluster *fakeCluster) {
			client := cluster.client(c.options...)
			for range 3 {
				cluster.keepWatching(client)
			}
			synctest.Wait()
			m1, m2, m3 := cluster.members["m1"], cluster.members["m2"], cluster.members["m3"]
			m1.hangs.Store(true)

			// The regular poll is 1 s away. The member is late 100 ms after that, which is confirmed after another second.
			time.Sleep(2000 * time.Millisecond)
			before := m1.streams.Load()
			time.Sleep(200 * time.Millisecond)
			after := m1.streams.Load()
			if all := after + m2.streams.Load() + m3.streams.Load(); before != c.before || after != c.after || all != 3 {
				t.Errorf("%s: m1 had %d and then %d of %d streams, want %d and %d of 3", name, before, after, all, c.before, c.after)
			}
		})
	}
}

func TestNearestHealthyLeavesASlowMemberAndReturns(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, c *fakeCluster) {
		c.members["m1"].delayMs.Store(10)
		c.members["m3"].delayMs.Store(5)
		client := c.client(append(pickleader.NearestHealthy.DialOptions(), pickleader.MoveStreams())...)
		for range 4 {
			c.keepWatching(client)
		}
		for _, phase := range []struct {
			delayMs        int64
			lasts          time.Duration
			calls, streams uint64
		}{
			{delayMs: 0, lasts: time.Minute, calls: 2, streams: 2},
			{delayMs: 400, lasts: 5 * time.Second, calls: 3, streams: 2}, // The streams are quiet by now, and so stay longer.
			{delayMs: 400, lasts: 10 * time.Second, calls: 3, streams: 3},
			{delayMs: 0, lasts: 13 * time.Second, calls: 2, streams: 3},
			{delayMs: 0, lasts: 10 * time.Second, calls: 2, streams: 2},
		} {
			c.members["m2"].delayMs.Store(phase.delayMs)
			time.Sleep(phase.lasts)
			expectWritesAt(t, client, phase.calls)
			if got := c.members[fmt.Sprint("m", phase.streams)].streams.Load(); got != 4 {
				t.Errorf("%+v: that member has %d of 4 streams", phase, got)
			}
		}
	})
}

func TestAHungMemberStaysAvoidedWhenThePollLosesItsConnection(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, c *fakeCluster) {
		c.elect(99)
		client := c.client(pickleader.FollowLeader.DialOptions()...)
		c.members["m3"].hangs.Store(true)
		time.Sleep(10 * time.Second)
		c.members["m3"].dropsStatus.Store(true)
		time.Sleep(10 * time.Second)
		expectWritesAt(t, client, 1, 2)
	})
}

func TestACallWaitsUntilALearnerIsPromoted(t *testing.T) {
	for _, policy := range pickleader.Policies() {
		inVirtualTime(t, func(t *testing.T, c *fakeCluster) {
			for _, m := range c.members {
				m.isLearner.Store(true)
			}
			client := c.client(policy.DialOptions()...)
			time.AfterFunc(time.Second, func() { c.members["m3"].isLearner.Store(false) })
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			if response, err := client.Put(ctx, "key", ""); err != nil || response.Header.MemberId != 3 {
				t.Errorf("%s: got %v, %v; want a response of m3", policy, response, err)
			}
		})
	}
}

func TestEndpointsCanChange(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, c *fakeCluster) {
		client := c.client(pickleader.FollowLeader.DialOptions()...)
		client.SetEndpoints("m2", "m3")
		time.Sleep(time.Second)
		expectWritesAt(t, client, 2, 3)
		client.SetEndpoints("m3")
		time.Sleep(time.Second)
		expectWritesAt(t, client, 3)
		client.SetEndpoints("m3", "m1")
		time.Sleep(time.Second)
		expectWritesAt(t, client, 1)
	})
}

func TestUnknownPolicy(t *testing.T) {
	if _, err := pickleader.ParsePolicy("leader"); err == nil {
		t.Error("ParsePolicy has accepted it")
	}
	if _, err := clientv3.New(clientv3.Config{Endpoints: []string{"m1"}, DialOptions: pickleader.Policy("leader").DialOptions()}); err == nil {
		t.Error("clientv3.New has accepted it")
	}
}
