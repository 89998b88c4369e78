package routing

// This file polls the members. Polls have no connections of their own: they borrow those of the channels, and with them their TLS
// settings, dialer and token.

import (
	"context"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"etcdsim-balancer/internal/decision"
)

const (
	pollInterval      = 5 * time.Second
	eagerPollInterval = 2 * time.Second
	// pollTimeout is etcdctl's default for a command.
	pollTimeout = 5 * time.Second
	// judgeInterval is how often the members are judged while one of them owes a response.
	judgeInterval = 50 * time.Millisecond

	// probeKey is the key that a probe counts. `etcdctl endpoint health` reads it too.
	probeKey = "health"
)

func (t *tracker) keepPolling() {
	interval := pollInterval
	if t.eager {
		interval = eagerPollInterval
	}
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		isRegular := false
		select {
		case <-t.ctx.Done():
			return
		case <-ticker.C:
			isRegular = len(t.pollNow) == 0
		case <-t.pollNow:
		}
		pause(t.ctx, t.poll(isRegular))
	}
}

// pollIf asks for a poll ahead of the regular one.
func (t *tracker) pollIf(isWanted bool) {
	if !isWanted {
		return
	}
	select {
	case t.pollNow <- struct{}{}:
	default: // One is pending already.
	}
}

func (t *tracker) poll(isRegular bool) (gap time.Duration) {
	t.beginEvent()
	defer t.endEvent()
	t.polls++
	gap = t.state.BeginPoll(isRegular)
	for member := range t.members {
		t.askStatus(member)
		if t.state.AskProbe(member) {
			go t.awaitProbe(member, t.members[member].pollConn())
		}
	}
	t.rebalance()
	return gap
}

// askStatus starts a Status call, unless the member is not connected or has one in flight. It needs t.mu.
func (t *tracker) askStatus(member int) {
	if t.state.AskStatus(member) {
		go t.awaitStatus(member, t.members[member].pollConn())
	}
}

// pollConn returns the connection that is meant for polls, or else any.
func (m *member) pollConn() (chosen balancer.SubConn) {
	for c, subConn := range m.subConns {
		if chosen == nil || c.purpose == ForPolls {
			chosen = subConn
		}
	}
	return chosen
}

func (t *tracker) awaitStatus(member int, subConn balancer.SubConn) {
	var response pb.StatusResponse
	timedOut, err := t.invoke(subConn, "/etcdserverpb.Maintenance/Status", &pb.StatusRequest{}, &response)

	t.beginEvent()
	defer t.endEvent()
	t.members[member].isKnown = true
	switch {
	case err == nil:
		t.noteResponse(member)
		t.pollIf(t.state.Responded(member, decision.Status{
			ID:           response.GetHeader().GetMemberId(),
			ClusterID:    response.GetHeader().GetClusterId(),
			LeaderID:     response.GetLeader(),
			Term:         response.GetRaftTerm(),
			AppliedIndex: response.GetRaftAppliedIndex(),
			IsLearner:    response.GetIsLearner(),
		}))
		t.clusterID.Store(t.state.ClusterID())
	case timedOut:
		t.noteError(member, "does not respond to Status", context.DeadlineExceeded)
		t.state.Unanswered(member)
	case status.Code(err) == codes.Unavailable || status.Code(err) == codes.Canceled:
		// This connection has broken, while others to a member that hangs may look ready for much longer. It is no refusal.
		t.noteError(member, "fails Status", err)
		t.state.Unanswered(member)
		t.pollIf(t.eager)
	default:
		t.noteError(member, "fails Status", err)
		t.pollIf(t.state.Failed(member))
	}
}

func (t *tracker) awaitProbe(member int, subConn balancer.SubConn) {
	var response pb.RangeResponse
	_, err := t.invoke(subConn, RangeMethod, &pb.RangeRequest{Key: []byte(probeKey), CountOnly: true}, &response)
	ReadTerm(&response)

	t.beginEvent()
	defer t.endEvent()
	if isServed(err) {
		t.state.ProbeServed(member)
	} else {
		t.pollIf(t.state.ProbeFailed(member))
	}
}

// isServed counts a refusal as a response. etcd checks the user only after it has confirmed the read, so a probe needs no rights.
func isServed(err error) bool {
	switch status.Code(err) {
	case codes.OK, codes.PermissionDenied, codes.Unauthenticated, codes.InvalidArgument, codes.Unimplemented:
		return true
	}
	return false
}

// invoke makes a call on one given connection.
func (t *tracker) invoke(subConn balancer.SubConn, method string, request, response any) (timedOut bool, err error) {
	deadline := time.Now().Add(pollTimeout)
	ctx, cancel := context.WithDeadline(t.ctx, deadline)
	defer cancel()
	conn, release := subConn.GetOrBuildProducer(borrower{})
	defer release()
	err = conn.(grpc.ClientConnInterface).Invoke(ctx, method, request, response)
	return !time.Now().Before(deadline), err
}

// borrower builds a "producer", which is gRPC's way for a balancer to make calls on one given connection.
type borrower struct{}

func (borrower) Build(conn any) (balancer.Producer, func()) { return conn, func() {} }
