package decision

// This file avoids a member after one of its connections was stuck (connection.go). With a wrong MTU, a new connection works until
// its first large message, so only calls can show whether the fault is over. Each such attempt costs calls, so they become rarer.

import "time"

const (
	// The first penalty lasts firstPenalty. Each further one lasts twice as long, up to level maxPenaltyLevel: 320 s.
	firstPenalty    = 20 * time.Second
	maxPenaltyLevel = 5
	// The level falls by one for each penaltyDecay that passes after the end of a penalty.
	penaltyDecay = 5 * time.Minute
	// reconnectMargin is how long a penalty outlasts the wait for a new connection.
	reconnectMargin = 2 * time.Second
)

// A penalty is a period in which a member gets no new calls or streams, unless no other member is usable.
type penalty struct {
	level int // 0 if no connection was ever stuck
	until time.Duration
}

// ConnectionStuck takes a stuck connection to a member, and returns the length of the member's penalty.
// Connections that stick during a penalty are taken for the same fault: they restart the penalty, but do not double it.
func (s *State) ConnectionStuck(member int) time.Duration {
	p := &s.members[member].penalty
	if s.now >= p.until {
		decayed := max(0, p.level-int((s.now-p.until)/penaltyDecay))
		p.level = min(decayed+1, maxPenaltyLevel)
	}
	length := firstPenalty << (p.level - 1)
	p.until = s.now + length
	return length
}

// StillReconnecting keeps a penalty from ending while a stuck connection has not been replaced. Call it at each tick until then.
// A wrong MTU also blocks TLS handshakes, and the member must not look fit just because polls still reach it.
func (s *State) StillReconnecting(member int) {
	p := &s.members[member].penalty
	p.until = max(p.until, s.now+reconnectMargin)
}

func (s *State) hasPenalty(member int) bool { return s.now < s.members[member].penalty.until }

// canStandIn reports whether a member can take the calls of a member with a penalty. It looks at the Status calls too, since a
// policy that is not eager takes a member for Fit even if it hangs or has no leader.
func (s *State) canStandIn(member int) bool {
	m := &s.members[member]
	hangs := m.missedStatus || m.status.inFlight && s.now-m.status.sentAt >= stallAfter
	return !s.hasPenalty(member) && s.polledCondition(member) < Stalled && !hangs && (m.refuses || s.knowsLeader(member))
}
