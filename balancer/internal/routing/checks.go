package routing

// This file checks the connections of channels that have WithCheckedConnections, and closes those that are stuck.
// decision/connection.go has the rules and their terms.
//
// A check is a call of gRPC's health service. An HTTP/2 ping would be cheaper, but etcd hangs up with too_many_pings on a client
// that pings more than once in 5 s.

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"etcdsim-balancer/internal/decision"
)

const (
	// HealthMethod is gRPC's standard health check. etcd serves it even to a client that has not authenticated.
	HealthMethod = "/grpc.health.v1.Health/Check"
	// spareLifetime is how long a spare connection stays open, and so the least time between two of them to one member.
	spareLifetime = 5 * time.Second
)

// memberChecks is the state of the checks of one member. The tracker's lock guards it.
type memberChecks struct {
	// connections keeps a stuck connection until its channel has connected again.
	connections map[*channel]*checkedConnection
	// lastAnswered is when the latest check was sent that the member has answered.
	lastAnswered decision.Tick
	hasSpare     bool
	// stuckCounts counts the stuck connections by their purpose.
	stuckCounts map[string]uint64
}

type checkedConnection struct {
	decision.Connection
	subConn balancer.SubConn
	socket  *socket
	// isChecking is also true while the check waits for a stream.
	isChecking bool
	isAborted  bool
}

// setCheckedLink takes the state of a channel's connection to a member. subConn is nil unless it is ready. It needs t.mu.
func (t *tracker) setCheckedLink(member int, c *channel, subConn balancer.SubConn) {
	t.startChecks.Do(func() { go t.keepChecking() })
	connections := t.members[member].checks.connections
	previous, socket := connections[c], c.recorder.latest(t.addresses[member])
	switch {
	case subConn != nil && socket != nil && (previous == nil || previous.socket != socket):
		connections[c] = &checkedConnection{subConn: subConn, socket: socket}
	case subConn == nil && previous != nil && (!previous.isAborted || c.closed):
		delete(connections, c)
	}
}

// isSuspect reports whether a channel's new calls should avoid its connection to this member.
func (m *memberChecks) isSuspect(c *channel) bool {
	conn := m.connections[c]
	return conn != nil && (conn.isAborted || conn.IsSuspect())
}

func (t *tracker) keepChecking() {
	for pause(t.ctx, decision.TickInterval) {
		t.beginEvent()
		t.tick++
		for member := range t.members {
			isAnyOverdue := t.judgeConnections(member)
			t.startDueChecks(member, isAnyOverdue)
		}
		t.endEvent()
	}
}

// pause waits, and reports false if ctx has ended first.
func pause(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(duration):
		return true
	}
}

// judgeConnections observes the connections to a member, and closes those that are stuck. It needs t.mu.
func (t *tracker) judgeConnections(member int) (isAnyOverdue bool) {
	checks := &t.members[member].checks
	for c, conn := range checks.connections {
		if conn.isAborted {
			t.state.StillReconnecting(member)
			continue
		}
		conn.Observe(t.tick, conn.socket.traffic(), checks.lastAnswered)
		isAnyOverdue = isAnyOverdue || conn.IsOverdue()
		if conn.IsStuck() {
			conn.isAborted = true
			go conn.socket.abort() // Closing waits for gRPC's reader and writer.
			checks.stuckCounts[c.purpose]++
			penalty := t.state.ConnectionStuck(member)
			t.note("%s has a stuck connection for %s: closing it, and preferring other members for %v. "+
				"If this recurs, check the path's MTU and firewalls", t.addresses[member], c.purpose, penalty)
		}
	}
	return isAnyOverdue
}

// startDueChecks checks the connections to a member whose check is due, or all of them if any check is overdue. It needs t.mu.
func (t *tracker) startDueChecks(member int, isAnyOverdue bool) {
	// A learner refuses checks and counts them as failed requests, which fires etcd's standard alert. It gets no calls anyway,
	// and the polls notice its promotion.
	if t.state.IsLearner(member) {
		return
	}
	checks := &t.members[member].checks
	for c, conn := range checks.connections {
		switch {
		case conn.isAborted:
		case !conn.isChecking && (isAnyOverdue || conn.NeedsCheck()):
			conn.isChecking = true
			go t.checkConnection(member, conn)
		case conn.NeedsSpare() && !checks.hasSpare:
			checks.hasSpare = true
			go t.checkSpare(member, c.recorder.TransportCredentials)
		}
	}
}

// checkConnection sends one check. The check has no deadline, since it may wait behind a transfer of any length.
func (t *tracker) checkConnection(member int, conn *checkedConnection) {
	borrowed, release := conn.subConn.GetOrBuildProducer(borrower{})
	defer release()
	t.check(t.ctx, member, borrowed.(grpc.ClientConnInterface), conn.CheckSent)

	t.mu.Lock()
	defer t.mu.Unlock()
	conn.isChecking = false
	conn.CheckEnded()
}

// checkSpare opens a spare connection, which carries nothing but checks. It shows whether a member that is silent on all open
// connections would respond on a new one.
func (t *tracker) checkSpare(member int, creds credentials.TransportCredentials) {
	ctx, cancel := context.WithTimeout(t.ctx, spareLifetime)
	defer cancel()
	spare, err := grpc.NewClient("passthrough:///"+t.addresses[member], grpc.WithTransportCredentials(creds), grpc.WithNoProxy())
	if err != nil {
		// The address itself is at fault, so hasSpare stays set and there is no further attempt.
		Logf("%s gets no spare connection: %v", t.addresses[member], err)
		return
	}
	defer spare.Close()
	for ctx.Err() == nil {
		t.check(ctx, member, spare, func() {})
		pause(ctx, decision.TickInterval/2)
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	t.members[member].checks.hasSpare = false
}

// check makes one call of the health service, and notes if the member answers. It calls onSent, with t.mu, once the call has a stream.
func (t *tracker) check(ctx context.Context, member int, conn grpc.ClientConnInterface, onSent func()) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{}, HealthMethod)
	if err != nil {
		return
	}
	t.mu.Lock()
	sentAt := t.tick
	onSent()
	t.mu.Unlock()

	stream.SendMsg(&emptypb.Empty{}) // RecvMsg returns any error.
	switch status.Code(stream.RecvMsg(&emptypb.Empty{})) {
	case codes.Unavailable, codes.Canceled, codes.DeadlineExceeded:
		return // gRPC makes these by itself. Any other error is the member's answer.
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	checks := &t.members[member].checks
	checks.lastAnswered = max(checks.lastAnswered, sentAt)
}
