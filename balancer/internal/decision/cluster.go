package decision

// This file uses the Status responses to decide which cluster the endpoints belong to, and who leads it.

import "time"

// claimLifetime is how long a claim holds if no member repeats it. That is three polls of the slowest policy.
const claimLifetime = 15 * time.Second

// A claim is the most credible Status that named a leader.
type claim struct {
	Status
	at time.Duration
}

// ClusterID returns the cluster that gets the calls, or 0 if no member has responded.
func (s *State) ClusterID() uint64 { return s.clusterID }

// Leader returns the leader, if it is known and can be reached.
func (s *State) Leader() (member int, ok bool) {
	i, ok := s.claimed()
	if !ok || s.Condition(i) >= Stalled {
		return 0, false
	}
	// The followers may still follow a leader that has just stepped down.
	m := &s.members[i]
	steppedDown := m.last.LeaderID == 0 && m.last.Term >= s.claim.Term
	return i, !s.rules.Eager || m.responds && !steppedDown
}

// LeaderIsElsewhere reports whether all endpoints have responded, and follow a member that is not among them.
func (s *State) LeaderIsElsewhere() bool {
	for i := range s.members {
		if !s.members[i].responds {
			return false
		}
	}
	_, isEndpoint := s.claimed()
	return s.claim.LeaderID != 0 && !isEndpoint
}

func (s *State) takeStatus(member int, status Status) {
	m := &s.members[member]
	previous := m.last
	m.last = status
	if status.ClusterID != previous.ClusterID {
		m.isOutvoted = false
	}
	if !m.isOutvoted {
		s.chooseCluster(status.ClusterID)
	}
	s.markOutvoted()
	if s.isForeign(m) {
		return
	}
	if previous.ID != 0 && (status.Term < previous.Term || status.ID != previous.ID) {
		// A member's term never falls, so the cluster was restored from a snapshot or replaced. Earlier terms mean nothing now.
		s.forgetTerms()
	}
	m.last.Term = status.Term // Only the earlier terms are to be forgotten.

	s.highestTerm = max(s.highestTerm, status.Term)
	// A member may always correct its own claim: a restored cluster can have the same IDs and term, and lower indexes.
	if status.LeaderID != 0 && (!isOlder(status, s.claim.Status) || status.ID == s.claim.ID) {
		s.claim = claim{Status: status, at: s.now}
	}
}

// chooseCluster decides whether the cluster that an endpoint has named replaces the current cluster. A tie keeps the current one.
//
// An endpoint that is down keeps its vote, so that an outage does not hand the calls to a member that was outvoted. But a cluster
// that appears while all of the current one is down is taken for its restored successor. If survivors without a quorum still
// respond, the successor takes over once they have stopped.
func (s *State) chooseCluster(candidate uint64) {
	if candidate == s.clusterID {
		return
	}
	votes, isCurrentUp := map[uint64]int{}, false
	for i := range s.members {
		m := &s.members[i]
		votes[m.last.ClusterID]++
		isCurrentUp = isCurrentUp || m.responds && m.last.ClusterID == s.clusterID
	}
	if isCurrentUp && votes[candidate] <= votes[s.clusterID] {
		return
	}
	s.clusterID = candidate
	s.forgetTerms()
	for i := range s.members {
		if m := &s.members[i]; !m.responds {
			m.last = Status{} // It votes again when it is back.
		}
	}
}

// markOutvoted marks the foreign members if the current cluster has a leader. A cluster without a leader marks nobody, since it may
// consist of the survivors of a disaster, and the foreign member may have been restored to replace it.
func (s *State) markOutvoted() {
	hasLeader := s.anyMember(s.knowsLeader)
	for i := range s.members {
		m := &s.members[i]
		m.isOutvoted = s.isForeign(m) && (m.isOutvoted || hasLeader)
	}
}

func (s *State) knowsLeader(member int) bool {
	m := &s.members[member]
	return m.responds && !m.missedStatus && !s.isForeign(m) && m.last.LeaderID != 0
}

func (s *State) isForeign(m *member) bool { return m.last.ID != 0 && m.last.ClusterID != s.clusterID }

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
	for i := range s.members {
		if m := &s.members[i]; m.last.ID != 0 && m.last.ID == s.claim.LeaderID && !s.isForeign(m) {
			return i, true
		}
	}
	return 0, false
}

// awaitsLeader reports whether another poll might find a usable leader. It would not if the leader is not among the endpoints.
func (s *State) awaitsLeader() bool {
	if _, ok := s.Leader(); ok {
		return false
	}
	_, isEndpoint := s.claimed()
	return isEndpoint || s.claim.LeaderID == 0
}

func (s *State) forgetTerms() {
	s.claim, s.highestTerm = claim{}, 0
	for i := range s.members {
		s.members[i].last.Term = 0
	}
}
