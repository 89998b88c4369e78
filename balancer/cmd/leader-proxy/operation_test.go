//go:build linux

package main

// These tests use the fake members of forward_test.go for what happens in daily operation: unfit members, limits and restarts.

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"etcdsim-balancer/internal/proxy"
	"etcdsim-balancer/internal/routing"
)

// awaitMetric waits until a member's metric is 1. labels are those after the member's.
func (p *runningProxy) awaitMetric(t *testing.T, name string, member fakeMember, labels string) {
	t.Helper()
	sample := fmt.Sprintf("%s{member=%q%s}", name, strings.TrimPrefix(member.url, "http://"), labels)
	eventually(t, sample+" is 1", func(context.Context) error {
		if p.metrics(t)[sample] != 1 {
			return errors.New("it is not")
		}
		return nil
	})
}

// startMemberWith serves a Status, and responds to any other call with that Status's header.
func startMemberWith(t *testing.T, response *pb.StatusResponse) fakeMember {
	return serveFake(t, func(method string, stream grpc.ServerStream) error {
		if method == statusMethod {
			return stream.SendMsg(response)
		}
		return stream.SendMsg(&pb.PutResponse{Header: response.Header})
	})
}

func TestLearnersAndForeignMembersGetNoCalls(t *testing.T) {
	t.Parallel()
	voter := startMemberWith(t, &pb.StatusResponse{Header: &pb.ResponseHeader{ClusterId: 7, MemberId: 1}, Leader: 99})
	learner := startMemberWith(t, &pb.StatusResponse{Header: &pb.ResponseHeader{ClusterId: 7, MemberId: 2}, Leader: 99, IsLearner: true})
	foreign := startMemberWith(t, &pb.StatusResponse{Header: &pb.ResponseHeader{ClusterId: 8, MemberId: 3}, Leader: 3, RaftTerm: 50})
	for _, policy := range []string{"follow-leader", "nearest-healthy", "round-robin"} {
		proxy := startProxy(t, []string{voter.url, learner.url, foreign.url}, append([]string{"--policy", policy}, withMetrics...)...)
		proxy.awaitMetric(t, "member_condition", learner, `,condition="learner"`)
		proxy.awaitMetric(t, "member_condition", foreign, `,condition="foreign"`)
		for _, line := range []string{"it is a learner", "another cluster", "none of the endpoints leads"} {
			proxy.awaitLog(t, line)
		}
		client := proxy.client(t)
		for range 6 {
			if response, err := client.Put(patientContext(t), secret, ""); err != nil || response.Header.MemberId != 1 {
				t.Errorf("%s: got %v, %v; want a response of the voter", policy, response, err)
			}
		}
	}
}

// startCheckedMember serves a Status that says whether it is a learner, and counts the checks that it gets.
func startCheckedMember(t *testing.T, id uint64, isLearner *atomic.Bool) (fakeMember, *atomic.Int64) {
	var checks atomic.Int64
	countChecks := func(server any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
		if info.FullMethod == routing.HealthMethod {
			checks.Add(1)
		}
		return handle(server, stream)
	}
	member := serveFake(t, func(method string, stream grpc.ServerStream) error {
		header := &pb.ResponseHeader{ClusterId: 7, MemberId: id}
		if method == statusMethod {
			return stream.SendMsg(&pb.StatusResponse{Header: header, Leader: 1, IsLearner: isLearner.Load()})
		}
		return stream.SendMsg(&pb.RangeResponse{Header: header})
	}, grpc.StreamInterceptor(countChecks))
	return member, &checks
}

func TestALearnerGetsNoChecksUntilItIsPromoted(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"follow-leader", "round-robin"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			var isLearner atomic.Bool
			isLearner.Store(true)
			voter, voterChecks := startCheckedMember(t, 1, new(atomic.Bool))
			learner, learnerChecks := startCheckedMember(t, 2, &isLearner)
			awaitChecks := func(checks *atomic.Int64, more int64) {
				wanted := checks.Load() + more
				eventually(t, "further checks arrive", func(context.Context) error {
					if got := checks.Load(); got < wanted {
						return fmt.Errorf("got %d; want %d", got, wanted)
					}
					return nil
				})
			}
			startProxy(t, []string{voter.url, learner.url}, "--policy", policy).awaitLog(t, "it is a learner")

			// The voter's checks serve as a clock. The first wait lets checks arrive that were sent before the learner was known.
			awaitChecks(voterChecks, 3)
			before := learnerChecks.Load()
			awaitChecks(voterChecks, 6)
			if got := learnerChecks.Load() - before; got != 0 {
				t.Errorf("the learner got %d checks; want none", got)
			}

			isLearner.Store(false)
			awaitChecks(learnerChecks, 1)
		})
	}
}

// The rules of deploy/alerts.yaml rely on this, although a single endpoint is never polled.
func TestASingleEndpointIsFit(t *testing.T) {
	t.Parallel()
	member := startMemberWith(t, &pb.StatusResponse{Header: &pb.ResponseHeader{ClusterId: 7, MemberId: 1}, Leader: 1})
	for _, policy := range []string{"follow-leader", "nearest-healthy", "round-robin"} {
		proxy := startProxy(t, []string{member.url}, append([]string{"--policy", policy}, withMetrics...)...)
		proxy.awaitMetric(t, "member_condition", member, `,condition="fit"`)
	}
}

func TestRangesLeaveAStalledMemberAndWritesStay(t *testing.T) {
	t.Parallel()
	// Both calls are placed while there is no other member to turn to.
	var isPromoted atomic.Bool
	other := serveFake(t, func(method string, stream grpc.ServerStream) error {
		header := &pb.ResponseHeader{ClusterId: 7, MemberId: 2}
		if method == statusMethod {
			return stream.SendMsg(&pb.StatusResponse{Header: header, Leader: 1, IsLearner: !isPromoted.Load()})
		}
		return stream.SendMsg(&pb.RangeResponse{Header: header})
	})
	release := make(chan bool)
	stalled := serveFake(t, func(method string, stream grpc.ServerStream) error {
		if method == statusMethod {
			return stream.SendMsg(&pb.StatusResponse{Header: &pb.ResponseHeader{ClusterId: 7, MemberId: 1}, Leader: 1})
		}
		<-release
		return echo(stream)
	})
	proxy := startProxy(t, []string{stalled.url, other.url}, withMetrics...)
	proxy.awaitLog(t, "it is a learner")
	conn, client, ctx := proxy.dial(t), proxy.client(t), patientContext(t)
	put, get := make(chan error, 1), make(chan error, 1)
	go func() { put <- send(ctx, conn, putMethod) }()
	go func() {
		_, err := client.Get(ctx, secret)
		get <- err
	}()
	proxy.awaitMetric(t, "member_calls_total", stalled, `,kind="write"`)
	proxy.awaitMetric(t, "member_calls_total", stalled, `,kind="read"`)

	isPromoted.Store(true)
	must(t, await(t, get))
	proxy.awaitMetric(t, "member_ranges_moved_total", stalled, "")
	if len(put) > 0 {
		t.Fatalf("the write has ended with %v", <-put)
	}
	close(release)
	must(t, await(t, put))
}

func TestNothingQueuesBehindAMembersLimitOnStreams(t *testing.T) {
	t.Parallel()
	const limit = 8
	arrived := make(chan bool)
	member := startFakeMember(t, func(stream grpc.ServerStream) error {
		arrived <- true
		<-stream.Context().Done()
		return nil
	}, grpc.MaxConcurrentStreams(limit))
	conn := startProxy(t, []string{member.url}).dial(t)
	for range 3 * limit {
		for _, method := range methods {
			go send(t.Context(), conn, method)
			await(t, arrived)
		}
	}
	must(t, send(patientContext(t), conn, routing.RangeMethod))
}

func TestShutdownServesUntilWritesHaveEnded(t *testing.T) {
	t.Parallel()
	arrived, release := make(chan bool), make(chan bool)
	member := startFakeMember(t, func(stream grpc.ServerStream) error {
		arrived <- true
		if method, _ := grpc.MethodFromServerStream(stream); method != putMethod {
			<-stream.Context().Done()
		}
		<-release
		return echo(stream)
	})
	proxy := startProxy(t, []string{member.url})
	mute, err := net.Dial("unix", proxy.socket) // This client never says anything, and must not hold up the shutdown.
	must(t, err)
	defer mute.Close()
	conn, ctx := proxy.dial(t), patientContext(t)
	begin := func(method string) <-chan error {
		ended := make(chan error, 1)
		go func() { ended <- send(ctx, conn, method) }()
		await(t, arrived)
		return ended
	}
	put, watch, snapshot := begin(putMethod), begin(watchMethod), begin("/etcdserverpb.Maintenance/Snapshot")

	proxy.Signal(syscall.SIGHUP)
	proxy.Signal(syscall.SIGTERM)
	proxy.awaitLog(t, "shutting down")
	must(t, send(ctx, proxy.dial(t), routing.RangeMethod))

	close(release)
	if err, code := await(t, put), proxy.Wait(); err != nil || code != 0 {
		t.Errorf("the write in flight ended with %v, and the proxy with exit code %d", err, code)
	}
	for _, err := range []error{await(t, watch), await(t, snapshot)} {
		if status.Code(err) != codes.Unavailable {
			t.Errorf("a call ended with %v, after which clientv3 would not try again", err)
		}
	}
}

func TestVersionAndWarningForASingleEndpoint(t *testing.T) {
	t.Parallel()
	expectExit(t, 0, "leader-proxy "+proxy.Version, "--version")
	startProxy(t, []string{startFakeMember(t, echo).url}).awaitLog(t, "warning: with a single endpoint")
}
