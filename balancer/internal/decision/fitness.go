package decision

// This file judges the members by comparing them with each other.
//
// A member serves a linearizable read only once it has reached the leader and applied all that is committed. So one probe finds a
// member that hangs, knows no leader, falls behind or has a slow link, and it measures the whole path of a call. A far leader is not
// slow by that measure, since its followers have to reach it too.
//
// A member is late only if another has responded much sooner. During an election, or if all are slow, none is late.
//
// Example: m1 and m2 serve a probe in 5 ms, and m3 hangs. m3 is Slow after 4 × 5 + 100 ms, and Stalled after 2 s.

import "time"

const (
	// A response is late after lateFactor times the fastest member's time, plus lateMargin. A healthy follower may need three
	// RTTs where the leader needs one, and the margin covers a usual fsync or garbage collection.
	lateFactor = 4
	lateMargin = 100 * time.Millisecond
	// stallAfter is how long a member that is late must have given no response to count as Stalled.
	stallAfter = 2 * time.Second
	// confirmAfter is how long trouble must last to be more than a hiccup. Until then, polls follow each other closely.
	confirmAfter = time.Second
	// A member stays Recovering for as long as its trouble has lasted, within these limits.
	minRecovery = 2 * time.Second
	maxRecovery = 10 * time.Second
)

// A Condition says how good a choice a member is. Lower is better.
type Condition int

const (
	// Fit is also the condition of a member that refuses Status, since nothing is known against it.
	Fit Condition = iota
	// Recovering members were late or disconnected a short while ago.
	Recovering
	// Unverified members have not responded on their connection yet.
	Unverified
	// Slow members were late with their last probe.
	Slow
	// Stuck members had a stuck connection a short while ago, and another member can take their calls.
	Stuck
	// Stalled members are late, and have left a probe or a Status call without response for stallAfter.
	Stalled
	// Learner and the conditions after it rule a member out, even if there is no other.
	Learner
	// Foreign members belong to another cluster than most endpoints do.
	Foreign
	// Disconnected members have no ready connection.
	Disconnected
	// Conditions is the number of conditions.
	Conditions
)

func (c Condition) String() string {
	return [Conditions]string{"fit", "recovering", "unverified", "slow", "stuck", "stalled", "learner", "foreign", "disconnected"}[c]
}

// Condition returns a member's condition.
func (s *State) Condition(member int) Condition {
	condition := s.polledCondition(member)
	if condition < Stuck && s.hasPenalty(member) && s.anyMember(s.canStandIn) {
		return Stuck
	}
	return condition
}

// IsLearner reports whether a member's latest Status said that it is a learner, whatever its condition.
func (s *State) IsLearner(member int) bool { return s.members[member].last.IsLearner }

// polledCondition is a member's condition without its penalty. Only eager policies know Recovering, Unverified, Slow and Stalled.
func (s *State) polledCondition(member int) Condition {
	switch m := &s.members[member]; {
	case !m.connected:
		return Disconnected
	case s.isForeign(m):
		return Foreign
	case m.last.IsLearner:
		return Learner
	case !s.rules.Eager || m.refuses:
		return Fit
	case m.status.isStalled(s.now) || m.probe.isStalled(s.now):
		return Stalled
	case m.trouble.isLate:
		return Slow
	case !m.responds:
		return Unverified
	case m.trouble.isOpen:
		return Recovering
	}
	return Fit
}

// isJudged reports whether a member is probed, and whether the others are compared with it.
func (s *State) isJudged(member int) bool {
	return s.rules.Eager && s.members[member].responds && s.Condition(member) < Learner
}

// judge notes whether a member is late now. A late Status alone may come from a far leader, so it counts only once it has stalled.
func (s *State) judge(m *member) (poll bool) {
	if !m.probe.isLate(s.now) && !m.status.isStalled(s.now) {
		return false
	}
	t := &m.trouble
	t.begin(s.now)
	t.isLate, t.lastLateAt = true, s.now
	if t.length() >= confirmAfter || m.probe.isStalled(s.now) || m.status.isStalled(s.now) {
		t.restsUntil = s.now + restPeriod
	}
	return t.length() < confirmAfter
}

// A question is the Status calls, or the probes, to one member. After one that has failed or timed out, a response is still owed.
type question struct {
	inFlight, isOwed bool
	sentAt           time.Duration
	// owedSince is before sentAt if a question that was late has been sent again.
	owedSince time.Duration
	// lateAt is 0 until another member has responded.
	lateAt time.Duration
}

// send reports false if the last question is still in flight.
func (q *question) send(now time.Duration) bool {
	if q.inFlight {
		return false
	}
	if q.lateAt == 0 {
		q.owedSince = now
	}
	q.inFlight, q.isOwed, q.sentAt = true, true, now
	return true
}

// compareWith takes a question that another member has answered now. An earlier question says nothing about this one.
func (q *question) compareWith(answered question, now time.Duration) {
	lateAt := answered.sentAt + lateFactor*(now-answered.sentAt) + lateMargin
	if q.isOwed && answered.sentAt >= q.owedSince && (q.lateAt == 0 || lateAt < q.lateAt) {
		q.lateAt = lateAt
	}
}

func (q *question) excuse() { q.isOwed, q.lateAt = false, 0 }

func (q *question) isLate(now time.Duration) bool { return q.lateAt != 0 && now >= q.lateAt }

func (q *question) isStalled(now time.Duration) bool {
	return q.isLate(now) && now-q.owedSince >= stallAfter
}

// A trouble lasts from the moment at which a member is late or disconnected until it has recovered.
type trouble struct {
	isOpen, isLate    bool
	since, lastLateAt time.Duration
	// restsUntil is when the member is trusted with streams again.
	restsUntil time.Duration
}

func (t *trouble) begin(now time.Duration) {
	if !t.isOpen {
		t.isOpen, t.since, t.lastLateAt = true, now, now
	}
}

func (t *trouble) length() time.Duration { return t.lastLateAt - t.since }

// servedInTime takes a probe that was not late.
func (t *trouble) servedInTime(now time.Duration) {
	t.isLate = false
	if now-t.lastLateAt >= min(max(t.length(), minRecovery), maxRecovery) {
		t.isOpen = false
	}
}
