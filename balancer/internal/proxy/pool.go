package proxy

// This file keeps calls from queueing behind a member's limit on the streams of one connection (--max-concurrent-streams).
// Without the proxy each client has that limit to itself. With it they would share it, so a pool adds connections as they fill.

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math"
	"net"
	"sync"
	"sync/atomic"

	"golang.org/x/net/http2"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
)

const (
	// reservedStreams are kept free on each connection: for its check, and for a Status call and a probe while the polls' own connection is down.
	reservedStreams = 3
	// maxChannels keeps a flood of calls from using up the file descriptors. Further calls queue.
	maxChannels = 128
	// maxSettingsBytes is the largest frame that HTTP/2 allows at first.
	maxSettingsBytes = 1 << 14
)

// A pool is a list of channels, each with one connection per member. It never shrinks.
type pool struct {
	dial  func() (*grpc.ClientConn, error)
	limit *streamLimit

	mu       sync.Mutex
	channels []*pooledChannel
}

type pooledChannel struct {
	*grpc.ClientConn
	open atomic.Int64 // calls, at all members together
}

// acquire returns a channel with room for a call. The caller must release it.
func (p *pool) acquire() (*pooledChannel, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	capacity := max(1, p.limit.lowest.Load()-reservedStreams)
	chosen := p.channels[0]
	for _, c := range p.channels[1:] {
		if open := chosen.open.Load(); open >= capacity && c.open.Load() < open {
			chosen = c
		}
	}
	// The next channel is dialled ahead of need, or all of its first calls would go to the member that connects first.
	if chosen == p.channels[len(p.channels)-1] && chosen.open.Load() >= capacity/2 && len(p.channels) < maxChannels {
		if err := p.grow(); err != nil {
			return nil, err
		}
	}
	chosen.open.Add(1)
	return chosen, nil
}

func (c *pooledChannel) release() { c.open.Add(-1) }

// grow needs p.mu once the pool is in use.
func (p *pool) grow() error {
	conn, err := p.dial()
	if err == nil {
		p.channels = append(p.channels, &pooledChannel{ClientConn: conn})
	}
	return err
}

func (p *pool) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.channels {
		c.Close()
	}
}

// A streamLimit wraps credentials in order to read the limit from each connection's first frame, since gRPC does not reveal it.
type streamLimit struct {
	credentials.TransportCredentials
	// lowest is the lowest limit that any member has announced.
	lowest atomic.Int64
	// known is closed when the first member has sent its settings.
	known chan struct{}
	once  sync.Once
}

func newStreamLimit(inner credentials.TransportCredentials) *streamLimit {
	l := &streamLimit{TransportCredentials: inner, known: make(chan struct{})}
	l.lowest.Store(math.MaxUint32)
	return l
}

func (l *streamLimit) Clone() credentials.TransportCredentials { return l }

func (l *streamLimit) ClientHandshake(ctx context.Context, authority string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := l.TransportCredentials.ClientHandshake(ctx, authority, raw)
	if err != nil {
		return nil, nil, err
	}
	return &settingsReader{Conn: conn, limit: l}, info, nil
}

func (l *streamLimit) take(settings *http2.SettingsFrame) {
	if announced, ok := settings.Value(http2.SettingMaxConcurrentStreams); ok {
		for old := l.lowest.Load(); int64(announced) < old; old = l.lowest.Load() {
			l.lowest.CompareAndSwap(old, int64(announced))
		}
	}
	l.once.Do(func() { close(l.known) })
}

// A settingsReader looks at a connection's first frame, and then passes on all bytes, including those of that frame.
type settingsReader struct {
	net.Conn
	limit *streamLimit
	all   io.Reader
}

func (r *settingsReader) Read(buffer []byte) (int, error) {
	if r.all == nil {
		var seen bytes.Buffer
		framer := http2.NewFramer(nil, io.TeeReader(r.Conn, &seen))
		framer.SetMaxReadFrameSize(maxSettingsBytes)
		first, err := framer.ReadFrame()
		if err != nil {
			return 0, fmt.Errorf("reading the member's settings: %w", err)
		}
		if settings, ok := first.(*http2.SettingsFrame); ok {
			r.limit.take(settings)
		}
		r.all = io.MultiReader(&seen, r.Conn)
	}
	return r.all.Read(buffer)
}
