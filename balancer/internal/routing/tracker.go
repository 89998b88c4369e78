package routing

// This file holds a cluster's decision.State, feeds it the events of channels and calls, and carries out its decisions.

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/balancer"

	"etcdsim-balancer/internal/decision"
)

// A tracker follows one cluster for all channels of a process that have the same policy and endpoints.
// kube-apiserver has about 60 of them, and still polls each member only once.
type tracker struct {
	key       string
	addresses []string // sorted; a member's number is its place here
	eager     bool
	started   time.Time
	users     int // guarded by trackersMu

	ctx         context.Context // ends when the last channel leaves
	stop        context.CancelFunc
	pollNow     chan struct{}
	clusterID   atomic.Uint64
	startChecks sync.Once

	mu         sync.Mutex
	state      *decision.State
	members    []member
	leaderLine string                // what was last logged about the leader
	hasTimer   bool                  // whether the members will be judged again without an event
	blocked    map[*channel]struct{} // channels with a call that found no member
	ready      []int                 // reused by route
	tick       decision.Tick         // the clock of the checks
	polls      uint64
	notes      []string // lines to log once mu is released
}

type member struct {
	subConns            map[*channel]balancer.SubConn // the ready ones
	streams, slowRanges map[*handle]struct{}
	checks              memberChecks

	// The rest is for the log and the metrics.
	isKnown                   bool
	lastError                 string
	logged                    decision.Condition
	calls                     [decision.Kinds]uint64
	movedStreams, movedRanges uint64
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
		key:        key,
		addresses:  addresses,
		eager:      rules.Eager,
		started:    time.Now(),
		leaderLine: noLeader,
		blocked:    map[*channel]struct{}{},
		pollNow:    make(chan struct{}, 1),
		state:      decision.New(rules, len(addresses)),
	}
	t.ctx, t.stop = context.WithCancel(context.Background())
	for range addresses {
		t.members = append(t.members, member{
			subConns:   map[*channel]balancer.SubConn{},
			streams:    map[*handle]struct{}{},
			slowRanges: map[*handle]struct{}{},
			checks:     memberChecks{connections: map[*channel]*checkedConnection{}, stuckCounts: map[string]uint64{}},
		})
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
	t.beginEvent()
	defer t.endEvent()
	for i, link := range links {
		m := &t.members[i]
		wasConnected := len(m.subConns) > 0
		if link.subConn != nil {
			m.subConns[c] = link.subConn
		} else {
			delete(m.subConns, c)
		}
		if c.recorder != nil {
			t.setCheckedLink(i, c, link.subConn)
		}

		switch isConnected := len(m.subConns) > 0; {
		case isConnected && !wasConnected:
			t.pollIf(t.state.Connected(i))
			if t.hasChoice() {
				t.askStatus(i) // Anybody may be at that address now, so this does not wait for a poll.
			}
		case !isConnected && wasConnected:
			t.pollIf(t.state.Disconnected(i))
		case !isConnected && link.err != nil:
			m.isKnown = true
			t.noteError(i, "cannot be reached", link.err)
		}
	}
}

// choose returns the member for a call, among those to which a picker has a ready link. If all of them are ruled out, ok is false,
// and the picker's channel picks again after the next event.
func (t *tracker) choose(kind decision.Kind, p *picker) (member int, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	route := t.route(kind, p, func(i int) bool { return !t.members[i].checks.isSuspect(p.channel) })
	if len(route) == 0 || t.state.Condition(route[0]) == decision.Stalled {
		// A suspect connection may yet recover, so it is better than no member or a stalled one.
		route = t.route(kind, p, func(int) bool { return true })
	}
	if len(route) == 0 {
		t.blocked[p.channel] = struct{}{}
		return 0, false
	}
	if len(route) > 1 {
		p.turn++
	}
	member = route[p.turn%uint32(len(route))]
	t.members[member].calls[kind]++
	if conn := t.members[member].checks.connections[p.channel]; conn != nil {
		conn.CallSent()
	}
	return member, true
}

// route applies the policy to the allowed members to which a picker has a ready link. It needs t.mu, and overwrites its last result.
func (t *tracker) route(kind decision.Kind, p *picker, isAllowed func(member int) bool) []int {
	t.ready = t.ready[:0]
	for i, link := range p.links {
		if link.subConn != nil && isAllowed(i) {
			t.ready = append(t.ready, i)
		}
	}
	return t.state.Route(kind, t.ready)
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
			t.pollIf(t.state.SawTerm(term))
			t.mu.Unlock()
		}
	}
}

// beginEvent takes the lock, and tells the state the time. The caller tells it what has happened, and then calls endEvent.
func (t *tracker) beginEvent() {
	t.mu.Lock()
	t.pollIf(t.state.Advance(time.Since(t.started)))
}

// endEvent carries out what the state has decided, and releases the lock.
func (t *tracker) endEvent() {
	defer t.unlockAndLog()
	for member := range t.members {
		t.noteCondition(member)
		t.evict(member)
	}
	t.noteLeader()
	for c := range t.blocked {
		go c.pickAgain() // A channel takes its own lock before the tracker's.
	}
	clear(t.blocked)

	if t.eager && t.state.IsWaiting() && !t.hasTimer {
		t.hasTimer = true
		time.AfterFunc(judgeInterval, func() {
			t.beginEvent()
			defer t.endEvent()
			t.hasTimer = false
		})
	}
}
