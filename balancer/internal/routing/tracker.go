package routing

// This file holds a cluster's decision.State, feeds it the events of channels and calls, and carries out its reactions.

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/status"

	"etcdsim-balancer/internal/decision"
)

// slowCall is how long a call may wait before an eager policy suspects the leader.
const slowCall = 500 * time.Millisecond

// A tracker follows one cluster for all channels of a process that have the same policy and endpoints.
// kube-apiserver has about 60 of them, and still polls each member only once.
type tracker struct {
	key       string
	addresses []string // sorted; a member's number is its place here
	eager     bool
	users     int // guarded by trackersMu

	ctx       context.Context // ends when the last channel leaves
	stop      context.CancelFunc
	pollNow   chan struct{}
	clusterID atomic.Uint64

	mu      sync.Mutex
	state   *decision.State
	members []member
	leader  string // the address that was last logged, or ""
	polls   uint64
	notes   []string // lines to log once mu is released
}

type member struct {
	subConns map[*channel]balancer.SubConn // the ready ones
	streams  map[*stream]struct{}
	trouble  string // what was last logged about it, or "" if all is well
	calls    [decision.Kinds]uint64
	moved    uint64
}

// A stream is an open watch or keep-alive stream.
type stream struct {
	end context.CancelCauseFunc // nil if it cannot be moved
}

var (
	trackersMu sync.RWMutex
	trackers   = map[string]*tracker{}
)

func keyOf(policy string, addresses []string) string {
	return policy + " " + strings.Join(slices.Sorted(slices.Values(addresses)), ",")
}

// joinTracker returns the tracker for a policy and sorted addresses, and starts it if need be. The caller must leave it.
func joinTracker(policy string, addresses []string) *tracker {
	key := keyOf(policy, addresses)
	trackersMu.Lock()
	defer trackersMu.Unlock()
	t := trackers[key]
	if t == nil {
		t = newTracker(key, decision.Policies[policy], addresses)
		trackers[key] = t
	}
	t.users++
	return t
}

func newTracker(key string, rules decision.Rules, addresses []string) *tracker {
	t := &tracker{
		key:       key,
		addresses: addresses,
		eager:     rules.Eager,
		pollNow:   make(chan struct{}, 1),
		state:     decision.New(rules, len(addresses)),
	}
	t.ctx, t.stop = context.WithCancel(context.Background())
	for range addresses {
		t.members = append(t.members, member{subConns: map[*channel]balancer.SubConn{}, streams: map[*stream]struct{}{}})
	}
	if t.hasChoice() {
		go t.keepPolling()
	}
	return t
}

// hasChoice is false with a single endpoint, as in the channel that clientv3 opens for each of its own Status calls.
func (t *tracker) hasChoice() bool { return len(t.addresses) > 1 }

func (t *tracker) leave(c *channel) {
	trackersMu.Lock()
	t.users--
	if t.users == 0 {
		t.stop()
		delete(trackers, t.key)
	}
	trackersMu.Unlock()
	t.setLinks(c, make([]link, len(t.addresses)))
}

// setLinks takes the state of a channel's connections. A member counts as connected while any channel is connected to it.
func (t *tracker) setLinks(c *channel, links []link) {
	t.mu.Lock()
	defer t.unlockAndLog()
	for i, link := range links {
		m := &t.members[i]
		wasConnected := len(m.subConns) > 0
		if link.subConn != nil {
			m.subConns[c] = link.subConn
		} else {
			delete(m.subConns, c)
		}

		switch isConnected := len(m.subConns) > 0; {
		case isConnected && !wasConnected:
			t.react(i, t.state.Connected(i))
			if t.hasChoice() && !t.state.Identified(i) {
				t.ask(i) // The first poll does not wait for the interval.
			}
		case !isConnected && wasConnected:
			t.react(i, t.state.Disconnected(i))
		case !isConnected && link.err != nil:
			t.noteTrouble(i, "cannot be reached", link.err)
		}
	}
}

// choose returns the member for a call, among those to which a channel has a ready link. Round robin advances turn.
func (t *tracker) choose(kind decision.Kind, links []link, turn *atomic.Uint32) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	chosen, ok := t.state.Target(kind)
	if !ok || links[chosen].subConn == nil {
		rotation := t.rotation(links)
		chosen = rotation[turn.Add(1)%uint32(len(rotation))]
	}
	t.members[chosen].calls[kind]++
	return chosen
}

// rotation lists the members in the rotation to which a channel is connected, or else all to which it is. It needs t.mu.
func (t *tracker) rotation(links []link) []int {
	var ready, preferred []int
	for i, link := range links {
		if link.subConn == nil {
			continue
		}
		ready = append(ready, i)
		if t.state.InRotation(i) {
			preferred = append(preferred, i)
		}
	}
	if len(preferred) == 0 {
		return ready
	}
	return preferred
}

// followCall reports a call that is slow or fails. gRPC calls the result, which may be nil, when the call ends.
func (t *tracker) followCall(member int) func(balancer.DoneInfo) {
	if !t.eager {
		return nil
	}
	timer := time.AfterFunc(slowCall, func() {
		t.mu.Lock()
		defer t.unlockAndLog()
		t.react(member, t.state.CallSlow(member))
	})
	return func(done balancer.DoneInfo) {
		timer.Stop()
		if done.Err != nil {
			t.mu.Lock()
			defer t.unlockAndLog()
			t.react(member, t.state.CallFailed(member, status.Code(done.Err).String()))
		}
	}
}

// followStream keeps a stream in its member's list. gRPC calls the result when the stream ends.
func (t *tracker) followStream(ctx context.Context, member int) func(balancer.DoneInfo) {
	s := &stream{}
	s.end, _ = ctx.Value(endStreamKey{}).(context.CancelCauseFunc)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.members[member].streams[s] = struct{}{}
	return func(balancer.DoneInfo) {
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.members[member].streams, s)
	}
}

// SawTerm takes the header of a response. A new term makes the eager policies ask at once who leads that cluster.
func SawTerm(clusterID, term uint64) {
	if clusterID == 0 {
		return
	}
	trackersMu.RLock()
	defer trackersMu.RUnlock()
	for _, t := range trackers {
		if t.eager && t.clusterID.Load() == clusterID {
			t.mu.Lock()
			reaction := t.state.SawTerm(term)
			t.mu.Unlock()
			if reaction.Poll {
				t.pollSoon()
			}
		}
	}
}

// react carries out the reaction to an event that concerned a member. It needs t.mu.
func (t *tracker) react(member int, reaction decision.Reaction) {
	if reaction.Poll {
		t.pollSoon()
	}
	if reaction.EndStreams {
		t.endStreams(member)
	}
	t.noteLeader()
}

func (t *tracker) endStreams(member int) {
	m := &t.members[member]
	var count uint64
	for s := range m.streams {
		if s.end != nil {
			s.end(errMoved)
			delete(m.streams, s)
			count++
		}
	}
	if count > 0 {
		m.moved += count
		t.note("moving the streams of %s to other members: %d", t.addresses[member], count)
	}
}

func (t *tracker) noteLeader() {
	leader := ""
	if i, ok := t.state.Leader(); ok {
		leader = t.addresses[i]
	}
	if leader == t.leader {
		return
	}
	t.leader = leader
	if leader == "" {
		t.note("no leader is available; using round robin")
	} else {
		t.note("the leader is %s", leader)
	}
}

// numbers matches what differs between two errors with the same cause, such as ports and times.
var numbers = regexp.MustCompile(`\d+`)

// noteTrouble logs a member's trouble once, however often it recurs.
func (t *tracker) noteTrouble(member int, what string, cause error) {
	m := &t.members[member]
	if trouble := what + numbers.ReplaceAllString(cause.Error(), ""); trouble != m.trouble {
		m.trouble = trouble
		t.note("%s %s: %v", t.addresses[member], what, cause)
	}
}

func (t *tracker) noteResponse(member int) {
	if m := &t.members[member]; m.trouble != "" {
		m.trouble = ""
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
	// Calls counts the calls that were sent to the member, by decision.Kind.
	Calls                     [decision.Kinds]uint64
	OpenStreams, MovedStreams uint64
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
	for i, m := range t.members {
		members = append(members, MemberReport{
			Address:      t.addresses[i],
			Connected:    len(m.subConns) > 0,
			InRotation:   t.state.InRotation(i),
			IsLeader:     t.addresses[i] == t.leader,
			Calls:        m.calls,
			OpenStreams:  uint64(len(m.streams)),
			MovedStreams: m.moved,
		})
	}
	return members, t.polls
}
