package routing

// This file asks the members who leads. A tracker has no connections of its own: it borrows those of its channels, and with
// them their TLS settings, dialer and token.

import (
	"context"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/balancer"

	"etcdsim-balancer/internal/decision"
)

const (
	pollInterval = 5 * time.Second
	// pollGap is the least time between two polls, however many events call for one.
	pollGap = 250 * time.Millisecond
	// statusTimeout is etcdctl's default for a command.
	statusTimeout = 5 * time.Second
	// eagerStatusTimeout is the time after which an eager policy takes a member for silent.
	eagerStatusTimeout = 2 * time.Second
)

func (t *tracker) keepPolling() {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for {
		select {
		case <-t.ctx.Done():
			return
		case <-ticker.C:
		case <-t.pollNow:
		}
		t.poll()
		select {
		case <-t.ctx.Done():
		case <-time.After(pollGap):
		}
	}
}

func (t *tracker) pollSoon() {
	select {
	case t.pollNow <- struct{}{}:
	default: // One is pending already.
	}
}

func (t *tracker) poll() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.polls++
	for member := range t.members {
		t.ask(member)
	}
}

// ask starts a Status call, unless the member is not connected or has one in flight. It needs t.mu.
func (t *tracker) ask(member int) {
	if !t.state.Ask(member) {
		return
	}
	for _, subConn := range t.members[member].subConns {
		go t.awaitStatus(member, subConn)
		return // Any one connection will do.
	}
}

func (t *tracker) awaitStatus(member int, subConn balancer.SubConn) {
	timeout := statusTimeout
	if t.eager {
		timeout = eagerStatusTimeout
	}
	deadline := time.Now().Add(timeout)
	response, err := callStatus(t.ctx, subConn, deadline)
	timedOut := !time.Now().Before(deadline)

	t.mu.Lock()
	defer t.unlockAndLog()
	switch {
	case err == nil:
		t.clusterID.Store(response.GetHeader().GetClusterId())
		t.noteResponse(member)
		t.react(member, t.state.Responded(member, decision.Status{
			ID:           response.GetHeader().GetMemberId(),
			LeaderID:     response.GetLeader(),
			Term:         response.GetRaftTerm(),
			AppliedIndex: response.GetRaftAppliedIndex(),
		}))
	case timedOut:
		t.noteTrouble(member, "does not respond to Status", context.DeadlineExceeded)
		t.react(member, t.state.TimedOut(member))
	default:
		t.noteTrouble(member, "fails Status", err)
		t.react(member, t.state.Failed(member))
	}
}

func callStatus(ctx context.Context, subConn balancer.SubConn, deadline time.Time) (*pb.StatusResponse, error) {
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	conn, release := subConn.GetOrBuildProducer(borrower{})
	defer release()
	response := &pb.StatusResponse{}
	err := conn.(grpc.ClientConnInterface).Invoke(ctx, "/etcdserverpb.Maintenance/Status", &pb.StatusRequest{}, response)
	return response, err
}

// borrower builds a "producer", which is gRPC's way for a balancer to make calls on one given connection.
type borrower struct{}

func (borrower) Build(conn any) (balancer.Producer, func()) { return conn, func() {} }
