// Package decision holds what the policies decide: which member gets a call, when to poll, and which calls and streams to end.
//
// A State has no timer, no lock and no connection. Package routing tells it the time and what has happened, and asks it what to do.
// The simulator has the same rules in src/model/client/fitness/, and both run the cases in testdata/decisions.json.
//
// Members are numbered from 0, in the order of the endpoints. A poll asks each member for its Status, which names its cluster and
// its leader (cluster.go). An eager policy's poll also sends each member a probe: a linearizable read, whose duration shows whether
// the member is fit (fitness.go). Calls and streams go to the members in the best condition (route.go).
//
// The proxy also judges each connection (connection.go), and avoids a member whose connection was stuck (penalty.go). The simulator
// does neither.
//
// Each event returns whether it calls for a poll ahead of the regular one.
package decision

import (
	"cmp"
	"time"
)

const (
	// SlowCall is how long a call may wait before it calls for a poll, unless the member is far away.
	SlowCall = 250 * time.Millisecond
	// pollGap is the least time between two polls, however many events call for one.
	pollGap = 250 * time.Millisecond
	// Each poll spends pollCost of a budget that time refills. So after a burst, there is at most one poll per second.
	pollCost   = time.Second
	pollBudget = 8 * time.Second
	// A read that arrives during a probe waits for its end. So while all is well, the pause between two probes is probePause times
	// their duration, up to maxProbePause.
	probePause    = 100
	maxProbePause = 20 * time.Second
)

// Kind is what a policy knows about a call.
type Kind int

const (
	// Read is any call that is of no other kind.
	Read Kind = iota
	// List is a Range over many keys, as opposed to a get of one key. Pages and counts are lists too.
	List
	// Write is a call that changes keys or leases.
	Write
	// Stream is a watch stream or a lease's keep-alive stream. clientv3 resumes these when they end.
	Stream
	// Kinds is the number of kinds.
	Kinds
)

func (k Kind) String() string { return [Kinds]string{"read", "list", "write", "stream"}[k] }

// Rules describe a policy.
type Rules struct {
	// ToLeader says which kinds of calls go to the leader.
	ToLeader [Kinds]bool
	// Nearest sends all kinds to the member with the lowest RTT.
	Nearest bool
	// Eager policies poll at any sign of trouble, probe the members, and avoid those that are unfit.
	Eager bool
}

// Policies has the rules of each policy, by name.
var Policies = map[string]Rules{
	"round-robin":      {},
	"pick-leader":      {ToLeader: [Kinds]bool{Read: true, List: true, Write: true, Stream: true}},
	"writes-to-leader": {ToLeader: [Kinds]bool{Write: true}},
	"follow-leader":    {ToLeader: [Kinds]bool{Read: true, List: true, Write: true}, Eager: true},
	"nearest-healthy":  {Nearest: true, Eager: true},
}

// Status is a member's response to a poll.
type Status struct {
	// ID is the responding member's own ID.
	ID, ClusterID uint64
	// LeaderID is 0 if the member knows no leader.
	LeaderID uint64
	// Term is the term of the last entry that the member has applied.
	Term         uint64
	AppliedIndex uint64
	IsLearner    bool
}

// State is one program's view of one cluster. Its times count from its creation.
type State struct {
	rules   Rules
	now     time.Duration
	members []member
	// clusterID is that of most endpoints.
	clusterID uint64
	claim     claim
	// highestTerm is the highest term in any response, to a poll or to a call.
	highestTerm uint64
	// byDistance has the members' numbers, the nearest first.
	byDistance []int
	// budgetFullAt is when the budget for polls has been refilled.
	budgetFullAt time.Duration
	// probedAt is the start of the last poll with probes, and skipsProbes whether there was one without since.
	probedAt    time.Duration
	skipsProbes bool
	// appliedBeforePoll is the applied index of the claim when the last poll began.
	appliedBeforePoll uint64
	// rebalanceAt is the earliest time at which streams may leave a fit member.
	rebalanceAt time.Duration
}

type member struct {
	connected bool
	// Whether the last Status call that has ended on the current connection succeeded or failed. A timeout clears only refuses.
	responds, refuses bool
	last              Status // the last successful response
	status, probe     question
	// The duration of the last probe that it has served, and the shorter of the last two.
	lastProbe, usualProbe time.Duration
	trouble               trouble
	rtts                  []time.Duration // of its latest Status calls
	// missedStatus is whether the member's last Status call ended with neither a response nor a refusal.
	missedStatus bool
	// isOutvoted is whether the member was foreign while the current cluster had a leader. If so, it is not taken for a restored one.
	isOutvoted bool
	penalty    penalty
}

// New returns the state of a program that has no connection yet.
func New(rules Rules, endpoints int) *State {
	if endpoints < 2 {
		rules = Rules{} // There is no other member to turn to.
	}
	s := &State{rules: rules, members: make([]member, endpoints), rebalanceAt: firstRebalance}
	for i := range endpoints {
		s.byDistance = append(s.byDistance, i)
	}
	return s
}

// Advance sets the clock. Call it before each event, and every few tens of milliseconds while IsWaiting.
func (s *State) Advance(now time.Duration) (poll bool) {
	s.now = now
	if now-s.claim.at >= claimLifetime {
		s.claim = claim{}
	}
	for i := range s.members {
		poll = s.judge(&s.members[i]) || poll
	}
	return poll
}

// IsWaiting reports whether a Status call or a probe is in flight.
func (s *State) IsWaiting() bool {
	for i := range s.members {
		if s.members[i].status.inFlight || s.members[i].probe.inFlight {
			return true
		}
	}
	return false
}

// BeginPoll takes the start of a poll, and returns how long the next one has to wait. A poll is regular if no event called for it.
func (s *State) BeginPoll(isRegular bool) (gap time.Duration) {
	s.skipsProbes = isRegular && !s.anyMember(s.needsProbe)
	if !s.skipsProbes {
		s.probedAt = s.now
	}
	s.appliedBeforePoll = s.claim.AppliedIndex
	s.budgetFullAt = max(s.budgetFullAt, s.now) + pollCost
	return max(pollGap, s.budgetFullAt-s.now-pollBudget)
}

func (s *State) needsProbe(member int) bool {
	m := &s.members[member]
	isDue := s.now-s.probedAt >= min(probePause*m.usualProbe, maxProbePause)
	return s.isJudged(member) && (isDue || m.trouble.isOpen || m.probe.isOwed)
}

// AskStatus reports whether a poll should ask this member. If so, the caller must report the outcome with Responded, Failed or
// Unanswered.
func (s *State) AskStatus(member int) bool {
	m := &s.members[member]
	return m.connected && m.status.send(s.now)
}

// AskProbe reports whether a poll should probe this member. If so, the caller must report the outcome with ProbeServed or
// ProbeFailed.
func (s *State) AskProbe(member int) bool {
	return !s.skipsProbes && s.isJudged(member) && s.members[member].probe.send(s.now)
}

// Responded takes a member's Status.
func (s *State) Responded(member int, status Status) (poll bool) {
	m := &s.members[member]
	m.responds, m.refuses, m.missedStatus = m.connected, false, false
	s.takeStatus(member, status)
	if s.isJudged(member) {
		for i := range s.members {
			s.members[i].status.compareWith(m.status, s.now)
		}
	}
	needsRTTs := s.rules.Nearest && s.takeRTT(m, s.now-m.status.sentAt)
	m.status = question{}
	isSuspect := s.isJudged(member) && (status.LeaderID == 0 || status.AppliedIndex < s.appliedBeforePoll)
	return needsRTTs || s.skipsProbes && isSuspect || s.rules.Eager && s.awaitsLeader()
}

// Failed takes a Status call that the member has refused.
//
// Only the loss of the leader calls for a poll. Otherwise a cluster that refuses every Status would be polled without pause.
func (s *State) Failed(member int) (poll bool) {
	leader, ok := s.Leader()
	m := &s.members[member]
	m.status, m.responds, m.refuses, m.missedStatus = question{}, false, m.connected, false
	m.probe.excuse()
	return s.rules.Eager && ok && leader == member
}

// Unanswered takes a Status call that timed out, or lost its connection. An earlier refusal does not excuse a member that hangs.
func (s *State) Unanswered(member int) {
	m := &s.members[member]
	m.status.inFlight, m.refuses, m.missedStatus = false, false, true
}

// ProbeServed takes the response to a probe.
func (s *State) ProbeServed(member int) {
	m := &s.members[member]
	took := s.now - m.probe.sentAt
	m.lastProbe, m.usualProbe = took, min(took, cmp.Or(m.lastProbe, took))
	if !m.probe.isLate(s.now) {
		m.trouble.servedInTime(s.now)
	}
	if s.isJudged(member) {
		for i := range s.members {
			s.members[i].probe.compareWith(m.probe, s.now)
		}
	}
	m.probe = question{}
}

// ProbeFailed takes a probe that timed out, or ended with an error, as reads do when the leader changes.
func (s *State) ProbeFailed(member int) (poll bool) {
	s.members[member].probe.inFlight = false
	return s.isUnsuspected(member)
}

// Connected takes a member's connection becoming ready.
func (s *State) Connected(member int) (poll bool) {
	m := &s.members[member]
	m.connected = true
	if m.last.ID != 0 {
		s.rebalanceAt = s.now + restPeriod // It may be in a crash loop.
	}
	return s.rules.Eager
}

// Disconnected takes the loss of a member's connection. The member may have to catch up, so it is avoided until it serves a probe.
func (s *State) Disconnected(member int) (poll bool) {
	m := &s.members[member]
	m.connected, m.responds, m.refuses = false, false, false
	m.status.excuse()
	m.probe.excuse()
	m.trouble.begin(s.now)
	return s.rules.Eager
}

// SawTerm takes the term in the header of a response to a call. Each new term calls for one poll. It needs no Advance.
func (s *State) SawTerm(term uint64) (poll bool) {
	isNew := term > s.highestTerm
	s.highestTerm = max(s.highestTerm, term)
	return s.rules.Eager && isNew
}

// SlowAfter returns how long a call may wait for a member. A healthy one may need two rounds of ReadIndex for a read.
func (s *State) SlowAfter(member int) time.Duration {
	return min(max(SlowCall, 3*s.members[member].usualProbe), stallAfter)
}

// CallSlow takes a call that has waited for SlowAfter. That is no news if the member is known to be slow.
func (s *State) CallSlow(member int) (poll bool) { return s.isUnsuspected(member) }

// CallFailed takes a call that ended with a gRPC status code, such as "Unavailable". Most codes are the application's affair
// (a compacted revision, an expired lease), and say nothing about the member.
func (s *State) CallFailed(member int, code string) (poll bool) {
	return s.isUnsuspected(member) && (code == "Unavailable" || code == "DeadlineExceeded")
}

func (s *State) isUnsuspected(member int) bool {
	return s.isJudged(member) && s.polledCondition(member) < Slow
}
