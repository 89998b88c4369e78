package routing

// This file follows the calls and streams that are open at each member, and ends those that package decision wants elsewhere.

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/status"

	"etcdsim-balancer/internal/decision"
)

// A handle lets a tracker end a Range call or a stream. The interceptors put it into the call's context, for the picker to find.
type handle struct {
	end    context.CancelCauseFunc // nil if the call cannot be ended
	opened time.Time
	// lastMessage is the time from opened to a stream's last message.
	lastMessage atomic.Int64
}

type handleKey struct{}

func withHandle(ctx context.Context) (context.Context, *handle) {
	ctx, end := context.WithCancelCause(ctx)
	h := &handle{end: end, opened: time.Now()}
	return context.WithValue(ctx, handleKey{}, h), h
}

func (h *handle) noteMessage() { h.lastMessage.Store(int64(time.Since(h.opened))) }

func (h *handle) silence(now time.Time) time.Duration {
	return now.Sub(h.opened) - time.Duration(h.lastMessage.Load())
}

// followCall reports a call that is slow or fails. gRPC calls the result, which may be nil, when the call ends.
func (t *tracker) followCall(ctx context.Context, member int) func(balancer.DoneInfo) {
	if !t.eager {
		return nil
	}
	h, _ := ctx.Value(handleKey{}).(*handle)
	hasEnded := false // guarded by t.mu
	t.mu.Lock()
	slowAfter := t.state.SlowAfter(member)
	t.mu.Unlock()
	timer := time.AfterFunc(slowAfter, func() {
		t.beginEvent()
		defer t.endEvent()
		if h != nil && !hasEnded {
			t.members[member].slowRanges[h] = struct{}{}
		}
		t.pollIf(t.state.CallSlow(member))
	})
	return func(done balancer.DoneInfo) {
		if timer.Stop() && done.Err == nil {
			return
		}
		t.beginEvent()
		defer t.endEvent()
		hasEnded = true
		delete(t.members[member].slowRanges, h)
		t.pollIf(t.state.CallFailed(member, status.Code(done.Err).String()))
	}
}

// followStream keeps a stream in its member's list. gRPC calls the result when the stream ends.
func (t *tracker) followStream(ctx context.Context, member int) func(balancer.DoneInfo) {
	h, ok := ctx.Value(handleKey{}).(*handle)
	if !ok {
		h = &handle{}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.members[member].streams[h] = struct{}{}
	return func(balancer.DoneInfo) {
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.members[member].streams, h)
	}
}

// evict ends what has to leave an unfit member. Like the functions below, it needs t.mu.
func (t *tracker) evict(member int) {
	m, eviction := &t.members[member], t.state.Eviction(member)
	if eviction.Ranges {
		for h := range m.slowRanges {
			h.end(errMoved)
			m.movedRanges++
		}
		clear(m.slowRanges)
	}
	if eviction.ActiveStreams {
		now := time.Now()
		stays := func(h *handle) bool { return !eviction.QuietStreams && h.silence(now) >= decision.QuietAfter }
		t.endStreams(member, slices.DeleteFunc(m.movableStreams(), stays))
	}
}

// rebalance ends the streams that a fit member has too many, the most recently active first.
func (t *tracker) rebalance() {
	var counts []int
	for i := range t.members {
		counts = append(counts, len(t.members[i].movableStreams()))
	}
	now := time.Now()
	for member, surplus := range t.state.Rebalance(counts) {
		if surplus > 0 {
			streams := t.members[member].movableStreams()
			slices.SortFunc(streams, func(a, b *handle) int { return cmp.Compare(a.silence(now), b.silence(now)) })
			t.endStreams(member, streams[:surplus])
		}
	}
}

func (m *member) movableStreams() (streams []*handle) {
	for h := range m.streams {
		if h.end != nil {
			streams = append(streams, h)
		}
	}
	return streams
}

func (t *tracker) endStreams(member int, streams []*handle) {
	m := &t.members[member]
	for _, h := range streams {
		h.end(errMoved)
		delete(m.streams, h)
		m.movedStreams++
	}
	if len(streams) > 0 {
		t.note("moving the streams of %s to other members: %d", t.addresses[member], len(streams))
	}
}
