package routing

// This file tells the operator what a tracker knows: changes in the log, and the present state for metrics.

import (
	"fmt"
	"maps"
	"regexp"

	"etcdsim-balancer/internal/decision"
)

// conditionTexts has the conditions that are worth a line in the log.
var conditionTexts = map[decision.Condition]string{
	decision.Fit:     "is fit again",
	decision.Slow:    "is avoided: it serves reads much later than another member",
	decision.Stuck:   "is avoided: a connection to it was stuck",
	decision.Stalled: "is avoided: it has stalled, or has no leader",
	decision.Learner: "is excluded: it is a learner",
	decision.Foreign: "is excluded: it belongs to another cluster than the other endpoints",
}

// noteCondition logs that a member has become worse, or fit again. So a member that wavers does not fill the log.
func (t *tracker) noteCondition(member int) {
	m, condition := &t.members[member], t.state.Condition(member)
	text, ok := conditionTexts[condition]
	if ok && condition != m.logged && (condition != decision.Slow || m.logged != decision.Stalled) {
		m.logged = condition
		t.note("%s %s", t.addresses[member], text)
	}
}

const noLeader = "no leader is available"

func (t *tracker) noteLeader() {
	line := noLeader
	if i, ok := t.state.Leader(); ok {
		line = "the leader is " + t.addresses[i]
	} else if t.state.LeaderIsElsewhere() {
		line = "warning: none of the endpoints leads; name every member"
	}
	if line != t.leaderLine {
		t.leaderLine = line
		t.note("%s", line)
	}
}

// numbers matches what differs between two errors with the same cause, such as ports and times.
var numbers = regexp.MustCompile(`\d+`)

// noteError logs a member's error once, however often it recurs.
func (t *tracker) noteError(member int, what string, cause error) {
	m := &t.members[member]
	if summary := what + numbers.ReplaceAllString(cause.Error(), ""); summary != m.lastError {
		m.lastError = summary
		t.note("%s %s: %v", t.addresses[member], what, cause)
	}
}

func (t *tracker) noteResponse(member int) {
	if m := &t.members[member]; m.lastError != "" {
		m.lastError = ""
		t.note("%s responds again", t.addresses[member])
	}
}

func (t *tracker) note(format string, args ...any) {
	if t.ctx.Err() == nil {
		t.notes = append(t.notes, fmt.Sprintf(format, args...))
	}
}

// unlockAndLog logs outside the lock, so that a slow log does not hold up every call.
func (t *tracker) unlockAndLog() {
	notes := t.notes
	t.notes = nil
	t.mu.Unlock()
	for _, note := range notes {
		Logf("%s", note)
	}
}

// A MemberReport is what a tracker knows about a member, for metrics.
type MemberReport struct {
	Address                         string
	Connected, InRotation, IsLeader bool
	// IsKnown is false until a Status call has ended, or connecting has failed.
	IsKnown   bool
	Condition decision.Condition
	// Calls counts the calls that were sent to the member, by decision.Kind.
	Calls                                  [decision.Kinds]uint64
	OpenStreams, MovedStreams, MovedRanges uint64
	// StuckConnections counts the connections that were closed as stuck, for each of Purposes.
	StuckConnections map[string]uint64
}

// Report describes the tracker of a policy and its addresses. It returns nothing if no channel uses them.
func Report(policy string, addresses []string) (members []MemberReport, polls uint64) {
	trackersMu.RLock()
	t := trackers[keyOf(policy, addresses)]
	trackersMu.RUnlock()
	if t == nil {
		return nil, 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	leader, hasLeader := t.state.Leader()
	for i, m := range t.members {
		members = append(members, MemberReport{
			Address:          t.addresses[i],
			Connected:        len(m.subConns) > 0,
			InRotation:       t.state.InRotation(i),
			IsLeader:         hasLeader && i == leader,
			IsKnown:          m.isKnown,
			Condition:        t.state.Condition(i),
			Calls:            m.calls,
			OpenStreams:      uint64(len(m.streams)),
			MovedStreams:     m.movedStreams,
			MovedRanges:      m.movedRanges,
			StuckConnections: maps.Clone(m.checks.stuckCounts),
		})
	}
	return members, t.polls
}
