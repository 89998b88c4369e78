package decision

// This file says where calls and streams go, and which of them have to leave their member.
//
// Sending new calls elsewhere costs nothing. Ending a stream can: the client resumes each watch at the last revision that it has
// heard of, and fails if that is compacted. So streams move later than calls, and quiet ones last.

import (
	"slices"
	"time"
)

const (
	// QuietAfter is how long a stream must have had no message, in either direction, to count as quiet.
	QuietAfter = 10 * time.Second
	// quietPatience is how long quiet streams stay at a member in trouble.
	quietPatience = 10 * time.Second
	// restPeriod is how long a member gets no streams after trouble, and the least time between two rebalancings.
	restPeriod = 20 * time.Second
	// firstRebalance leaves time for the first connections and RTTs.
	firstRebalance = 2 * time.Second

	// A member's RTT is the least of its last rttWindow samples. It is trusted from minRTTs samples on.
	rttWindow = 16
	minRTTs   = 3
	// To take another's place, a member must be nearer by a fifth, and by nearerMargin on top of that.
	nearerMargin = 200 * time.Microsecond
)

// Route returns the members among which a call goes round robin. If there is none, the call has to wait. It chooses among ready,
// the members to which the caller has a connection, and overwrites that slice.
func (s *State) Route(kind Kind, ready []int) []int {
	best := Stalled
	for _, i := range ready {
		best = min(best, s.Condition(i))
	}
	rotation := slices.DeleteFunc(ready, func(i int) bool { return s.Condition(i) != best })
	if kind == Stream && slices.ContainsFunc(rotation, s.isRested) {
		rotation = slices.DeleteFunc(rotation, func(i int) bool { return !s.isRested(i) })
	}

	if leader, ok := s.Leader(); ok && s.rules.ToLeader[kind] && slices.Contains(rotation, leader) {
		return append(rotation[:0], leader)
	}
	if s.rules.Nearest {
		for _, i := range s.byDistance {
			if s.members[i].responds && slices.Contains(rotation, i) {
				return append(rotation[:0], i)
			}
		}
	}
	return rotation
}

// InRotation reports whether a member can be used, and no other is in a better condition.
func (s *State) InRotation(member int) bool {
	own := s.Condition(member)
	return own < Learner && !s.anyMember(func(i int) bool { return s.Condition(i) < own })
}

// An Eviction says what has to leave a member now. Writes never do, since they may have taken effect.
type Eviction struct{ Ranges, ActiveStreams, QuietStreams bool }

// Eviction returns what to end at a member, so that the clients try again at another.
func (s *State) Eviction(member int) Eviction {
	length := s.members[member].trouble.length()
	switch s.polledCondition(member) { // A penalty leaves alone what runs on the member's other connections.
	case Foreign, Learner:
		return Eviction{Ranges: true, ActiveStreams: true, QuietStreams: true}
	case Stalled:
		if s.anyMember(func(i int) bool { return s.polledCondition(i) <= Recovering }) {
			return Eviction{Ranges: true, ActiveStreams: true, QuietStreams: length >= quietPatience}
		}
	case Slow:
		// Members that are slow by turns soon leave none that is sound, and then the streams stay.
		if s.anyMember(s.isSound) {
			return Eviction{ActiveStreams: length >= confirmAfter, QuietStreams: length >= quietPatience}
		}
	}
	return Eviction{}
}

// Rebalance takes the number of streams at each member, and returns how many of them the caller must end. With Nearest, streams
// return to the nearest member. Otherwise they are spread again if one member has more than three quarters of them.
func (s *State) Rebalance(streams []int) (surplus []int) {
	surplus = make([]int, len(streams))
	if !s.rules.Eager || s.now < s.rebalanceAt {
		return surplus
	}
	homes := slices.DeleteFunc(s.Route(Stream, slices.Clone(s.byDistance)), func(i int) bool { return !s.isSound(i) })
	total := 0
	for _, count := range streams {
		total += count
	}
	for i, count := range streams {
		switch {
		case len(homes) == 0 || !s.isSound(i):
		case !slices.Contains(homes, i):
			surplus[i] = count
		case 4*count > 3*total && count > len(homes):
			surplus[i] = max(0, count-(total+len(homes)-1)/len(homes))
		}
		if surplus[i] > 0 {
			s.rebalanceAt = s.now + restPeriod
		}
	}
	return surplus
}

// isSound reports whether streams may be moved to a member.
func (s *State) isSound(member int) bool {
	return s.members[member].responds && s.Condition(member) == Fit && s.isRested(member)
}

func (s *State) isRested(member int) bool { return s.now >= s.members[member].trouble.restsUntil }

func (s *State) anyMember(has func(member int) bool) bool {
	return slices.ContainsFunc(s.byDistance, has)
}

// takeRTT sorts the members again, and reports whether this one needs more samples. A member in trouble keeps its place.
func (s *State) takeRTT(m *member, rtt time.Duration) (needsMore bool) {
	if m.trouble.isOpen && len(m.rtts) >= minRTTs {
		return false
	}
	m.rtts = append(m.rtts[max(0, len(m.rtts)+1-rttWindow):], rtt)
	order := s.byDistance
	for i := range order {
		for j := i + 1; j < len(order); j++ {
			if isNearer(s.members[order[j]].rtts, s.members[order[i]].rtts) {
				order[i], order[j] = order[j], order[i]
			}
		}
	}
	return len(m.rtts) < minRTTs
}

func isNearer(challenger, holder []time.Duration) bool {
	if len(challenger) == 0 || len(holder) == 0 {
		return len(challenger) > 0
	}
	if len(challenger) <= minRTTs {
		return slices.Min(challenger) < slices.Min(holder) // It is still finding its place.
	}
	return 5*(slices.Min(challenger)+nearerMargin) < 4*slices.Min(holder)
}
