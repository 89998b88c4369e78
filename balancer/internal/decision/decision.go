// Package decision holds what the policies decide: which member gets a call, when to ask who leads, and whose streams to end.
//
// A State has no clock, no lock and no connection. Package pickleader tells it what happened and carries out the Reaction.
// The simulator has the same policies, and both run the cases in testdata/decisions.json.
//
// Members are numbered from 0, in the order of the endpoints. A poll asks members for their Status. A member is silent from
// the moment its Status times out until it responds or its connection is lost. The rotation is the set of members over which
// round robin spreads the calls that do not go to the leader.
package decision

// Kind is what a policy knows about a call.
type Kind int

const (
	// Read is any call that is neither a Write nor a Stream.
	Read Kind = iota
	// Write is a call that changes keys or leases.
	Write
	// Stream is a watch stream or a lease's keep-alive stream. clientv3 resumes these when they end.
	Stream
	// Kinds is the number of kinds.
	Kinds
)

func (k Kind) String() string { return [Kinds]string{"read", "write", "stream"}[k] }

// Rules describe a policy.
type Rules struct {
	// Reads, Writes and Streams say which kinds of calls go to the leader.
	Reads, Writes, Streams bool
	// Eager policies poll as soon as there is a sign of a new leader. They also avoid silent members, and end their streams.
	Eager bool
}

// Policies has the rules of each policy, by name.
var Policies = map[string]Rules{
	"round-robin":      {},
	"pick-leader":      {Reads: true, Writes: true, Streams: true},
	"writes-to-leader": {Writes: true},
	"follow-leader":    {Reads: true, Writes: true, Eager: true},
}

// Status is a member's response to a poll.
type Status struct {
	// ID is the responding member's own ID.
	ID uint64
	// LeaderID is 0 if the member knows no leader.
	LeaderID uint64
	// Term is the term of the last entry that the member has applied.
	Term         uint64
	AppliedIndex uint64
}

// Reaction is what the caller has to do after an event.
type Reaction struct {
	// Poll asks for a poll now, ahead of the regular one.
	Poll bool
	// EndStreams asks to end the streams of the member that the event was about.
	EndStreams bool
}

// State is one program's view of one cluster.
type State struct {
	rules   Rules
	members []member
	// claim is the most credible response that named a leader.
	claim Status
	// highestTerm is the highest term in any response, to a poll or to a call.
	highestTerm uint64
	// responses counts the successful responses to polls. It orders events without a clock.
	responses uint64
}

type member struct {
	connected bool
	asking    bool // a Status call is in flight
	healthy   bool // the last Status call on the current connection succeeded
	silent    bool
	last      Status // the last successful response
	// The value of State.responses when the member was last asked, and when it last responded.
	askedAt, respondedAt uint64
}

// New returns the state of a program that has no connection yet.
func New(rules Rules, endpoints int) *State {
	if endpoints < 2 {
		rules.Eager = false // There is no other member to turn to.
	}
	return &State{rules: rules, members: make([]member, endpoints)}
}

// Target returns the member that a call must go to. If ok is false, the call goes to the rotation.
func (s *State) Target(kind Kind) (member int, ok bool) {
	if kind == Read && s.rules.Reads || kind == Write && s.rules.Writes || kind == Stream && s.rules.Streams {
		return s.Leader()
	}
	return 0, false
}

// Leader returns the leader, if it is known and can be used.
func (s *State) Leader() (member int, ok bool) {
	i, ok := s.claimed()
	if !ok || !s.members[i].connected {
		return 0, false
	}
	if s.rules.Eager {
		// The followers may still follow a leader that this program cannot reach, or that has just stepped down.
		m := s.members[i]
		steppedDown := m.last.LeaderID == 0 && m.last.Term >= s.claim.Term
		if !m.healthy || steppedDown {
			return 0, false
		}
	}
	return i, true
}

// InRotation reports whether a member takes part in round robin. Silent members do so only if all connected members are silent.
func (s *State) InRotation(member int) bool {
	if m := s.members[member]; !m.connected || !m.silent {
		return m.connected
	}
	for _, other := range s.members {
		if other.connected && !other.silent {
			return false
		}
	}
	return true
}

// Identified reports whether a member has ever responded. Until then its ID is unknown, so it cannot be recognized as the leader.
func (s *State) Identified(member int) bool { return s.members[member].last.ID != 0 }

// Ask reports whether a poll should ask this member, and if so notes that it does. The caller must then report the outcome
// with Responded, Failed or TimedOut.
func (s *State) Ask(member int) bool {
	m := &s.members[member]
	if !m.connected || m.asking {
		return false
	}
	m.asking, m.askedAt = true, s.responses
	return true
}

// Responded takes a member's Status.
func (s *State) Responded(member int, status Status) Reaction {
	m := &s.members[member]
	if m.last.ID != 0 && (status.Term < m.last.Term || status.ID != m.last.ID) {
		// A member's term never falls, so the cluster was restored from a snapshot or replaced. Earlier terms mean nothing now.
		s.forgetTerms()
	}
	s.responses++
	m.asking, m.healthy, m.silent = false, true, false
	m.last, m.respondedAt = status, s.responses

	s.highestTerm = max(s.highestTerm, status.Term)
	if status.LeaderID != 0 && !isOlder(status, s.claim) {
		s.claim = status
	}
	return Reaction{Poll: s.rules.Eager && s.awaitsLeader()}
}

// Failed takes a Status call that ended with an error before its timeout.
//
// Only the loss of the leader calls for a poll. Otherwise a cluster that refuses every Status would be polled without pause.
func (s *State) Failed(member int) Reaction {
	wasLeader := s.isLeader(member)
	m := &s.members[member]
	m.asking, m.healthy, m.silent = false, false, false
	return Reaction{Poll: s.rules.Eager && wasLeader}
}

// TimedOut takes a Status call that got no response in time.
func (s *State) TimedOut(member int) Reaction {
	reaction := s.Failed(member)
	if m := &s.members[member]; s.rules.Eager && m.connected {
		m.silent = true
		// If no other member has responded meanwhile, the trouble may be this program's own, and moving streams would not help.
		reaction.EndStreams = s.anyRespondedAfter(m.askedAt)
	}
	return reaction
}

// Connected takes a member's connection becoming ready.
func (s *State) Connected(member int) Reaction {
	s.members[member].connected = true
	return Reaction{Poll: s.rules.Eager}
}

// Disconnected takes the loss of a member's connection.
func (s *State) Disconnected(member int) Reaction {
	m := &s.members[member]
	m.connected, m.healthy, m.silent = false, false, false
	return Reaction{Poll: s.rules.Eager}
}

// SawTerm takes the term in the header of a response to a call. Each new term calls for one poll.
func (s *State) SawTerm(term uint64) Reaction {
	if term <= s.highestTerm {
		return Reaction{}
	}
	s.highestTerm = term
	return Reaction{Poll: s.rules.Eager}
}

// CallSlow takes a call that has waited too long for a member's response.
func (s *State) CallSlow(member int) Reaction {
	return Reaction{Poll: s.rules.Eager && s.isLeader(member)}
}

// CallFailed takes a call that ended with a gRPC status code, such as "Unavailable". Most codes are the application's affair
// (a compacted revision, an expired lease), and say nothing about who leads.
func (s *State) CallFailed(member int, code string) Reaction {
	if code != "Unavailable" && code != "DeadlineExceeded" {
		return Reaction{}
	}
	return s.CallSlow(member)
}

// isOlder orders two responses. The higher term wins, since a deposed leader may not know yet. A member learns of a new
// leader before it applies an entry of the new term, so two leaders can be reported with one term. The applied index decides then.
func isOlder(a, b Status) bool {
	if a.Term != b.Term {
		return a.Term < b.Term
	}
	return a.AppliedIndex < b.AppliedIndex
}

// claimed returns the member that the claim names, if it is among the endpoints.
func (s *State) claimed() (member int, ok bool) {
	for i, m := range s.members {
		if m.last.ID != 0 && m.last.ID == s.claim.LeaderID {
			return i, true
		}
	}
	return 0, false
}

func (s *State) isLeader(member int) bool {
	leader, ok := s.Leader()
	return ok && leader == member
}

// awaitsLeader reports whether another poll might find a usable leader. It would not if the leader is not among the endpoints.
func (s *State) awaitsLeader() bool {
	if _, ok := s.Leader(); ok {
		return false
	}
	_, isEndpoint := s.claimed()
	return isEndpoint || s.claim.LeaderID == 0
}

func (s *State) anyRespondedAfter(moment uint64) bool {
	for _, m := range s.members {
		if m.connected && m.healthy && m.respondedAt > moment {
			return true
		}
	}
	return false
}

func (s *State) forgetTerms() {
	s.claim, s.highestTerm = Status{}, 0
	for i := range s.members {
		s.members[i].last.Term = 0
	}
}
