package decision

// This file tests the rules for stuck connections, which connection.go describes.

import (
	"slices"
	"testing"
	"time"
)

func TestWhenAConnectionIsStuck(t *testing.T) {
	silent := func(uint64) Traffic { return Traffic{} }
	promptly := func(now Tick) Tick { return now - 1 }
	// In each case the connection's own check is never answered.
	for _, c := range []struct {
		name    string
		isIdle  bool
		traffic func(tick uint64) Traffic
		// lastAnswered describes the member's other connections.
		lastAnswered func(now Tick) Tick
		// 0 means never.
		suspectAt, stuckAt Tick
	}{
		{name: "silent after a call", traffic: silent, lastAnswered: promptly, suspectAt: 3, stuckAt: 13},
		{name: "silent and idle", isIdle: true, traffic: silent, lastAnswered: promptly, suspectAt: 6, stuckAt: 16},
		{name: "the whole member hangs", traffic: silent, lastAnswered: func(Tick) Tick { return 0 }},
		{name: "the member hangs after a few answers", traffic: silent, lastAnswered: func(now Tick) Tick { return min(now-1, 5) }, suspectAt: 3},
		{
			name: "a member that resumes gets time to answer on all connections", traffic: silent, suspectAt: 60, stuckAt: 65,
			lastAnswered: func(now Tick) Tick { return min(now/60, 1) * (now - 1) },
		},
		{name: "an RTT of 2 s gets six round trips", traffic: silent, lastAnswered: func(now Tick) Tick { return now - 8 }, suspectAt: 10, stuckAt: 50},
		{name: "a long download", lastAnswered: promptly, suspectAt: 7, traffic: func(tick uint64) Traffic { return Traffic{ReceivedBytes: tick} }},
		{
			name: "a download with gaps of 2.5 s", lastAnswered: promptly, suspectAt: 3,
			traffic: func(tick uint64) Traffic { return Traffic{ReceivedBytes: tick / 10} },
		},
		{
			name: "a download that stops", lastAnswered: promptly, suspectAt: 4, stuckAt: 32,
			traffic: func(tick uint64) Traffic { return Traffic{ReceivedBytes: min(tick, 20) - 1} },
		},
		{
			name: "a long upload with losses", lastAnswered: promptly, suspectAt: 4,
			traffic: func(tick uint64) Traffic {
				return Traffic{WrittenBytes: 1000, AckedBytes: tick, HasGap: true}
			},
		},
		{
			name: "an upload that exceeds the kernel's buffer", lastAnswered: promptly, suspectAt: 4,
			traffic: func(tick uint64) Traffic { return Traffic{WrittenBytes: tick + 5, AckedBytes: tick, HasBacklog: true} },
		},
		{
			name: "requests are acknowledged, but no response arrives", lastAnswered: promptly, suspectAt: 4, stuckAt: 14,
			traffic: func(tick uint64) Traffic { return Traffic{WrittenBytes: tick + 1, AckedBytes: tick} },
		},
		{
			name: "events arrive, but no request is acknowledged", lastAnswered: promptly, suspectAt: 3, stuckAt: 13,
			traffic: func(tick uint64) Traffic {
				return Traffic{ReceivedBytes: tick, WrittenBytes: 9, HasGap: true}
			},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			var conn Connection
			if !c.isIdle {
				conn.CallSent()
			}
			var suspectAt, stuckAt Tick
			for now := Tick(1); now < 200 && stuckAt == 0; now++ {
				conn.Observe(now, c.traffic(uint64(now)), c.lastAnswered(now))
				if conn.NeedsCheck() {
					conn.CheckSent()
				}
				if conn.IsSuspect() && suspectAt == 0 {
					suspectAt = now
				}
				if conn.IsStuck() {
					stuckAt = now
				}
			}
			if suspectAt != c.suspectAt || stuckAt != c.stuckAt {
				t.Errorf("suspect at tick %d and stuck at %d, want %d and %d", suspectAt, stuckAt, c.suspectAt, c.stuckAt)
			}
			if conn.CheckEnded(); conn.IsSuspect() || conn.IsStuck() {
				t.Error("an answer has not cleared the connection")
			}
		})
	}
}

func TestPenaltiesGrowAndDecay(t *testing.T) {
	state := New(Policies["follow-leader"], 3)
	for i, c := range []struct{ afterSec, wantSec time.Duration }{
		{0, 20},
		{1, 20}, // A second connection sticks in the same fault.
		{21, 40}, {41, 80}, {81, 160}, {161, 320}, {321, 320},
		{320 + 3*300, 80},
		{3600, 20},
	} {
		state.Advance(state.now + c.afterSec*time.Second)
		if got, want := state.ConnectionStuck(0), c.wantSec*time.Second; got != want {
			t.Errorf("penalty %d lasts %v, want %v", i+1, got, want)
		}
	}
}

func TestAPenaltyNeverExcludesTheLastUsableMember(t *testing.T) {
	// Member 0 leads, is the nearest, and has a penalty. Member 1 is the only other member.
	for _, c := range []struct {
		name   string
		event  func(*State)
		isUsed bool
	}{
		{"the other is fit", func(*State) {}, false},
		{"the other refuses Status", func(s *State) { s.Failed(1) }, false},
		{"the penalty is over", func(s *State) { s.Advance(firstPenalty) }, true},
		{"the connection is not replaced yet", func(s *State) { s.Advance(firstPenalty); s.StillReconnecting(0) }, false},
		{"the other is down", func(s *State) { s.Disconnected(1) }, true},
		{"the other hangs", func(s *State) { s.AskStatus(1); s.Advance(stallAfter) }, true},
		{"the other has timed out", func(s *State) { s.Unanswered(1) }, true},
		{"the other has no leader", func(s *State) { s.Responded(1, statusOf(1, step{})) }, true},
		{"the other is a learner", func(s *State) { s.Responded(1, statusOf(1, step{Leader: "m1", Learner: true})) }, true},
		{"the other has a penalty too", func(s *State) { s.ConnectionStuck(1) }, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			for policy, rules := range Policies {
				state := New(rules, 2)
				for member := range 2 {
					state.Connected(member)
					state.Responded(member, statusOf(member, step{Leader: "m1"}))
				}
				state.ConnectionStuck(0)
				c.event(state)
				for kind := range Kinds {
					if route := routeOf(state, kind); len(route) == 0 || slices.Contains(route, "m1") != c.isUsed {
						t.Errorf("%s sends a %v to %v", policy, kind, route)
					}
				}
			}
		})
	}
}
