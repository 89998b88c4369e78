package proxy

// This file stops the proxy without cutting off a write, and without leaving the clients long without a socket.
//
// A supervisor starts the successor only when this process has ended. So the proxy goes on serving while it waits for slow writes,
// and closes its socket only when it expects to end at once.

import (
	"net"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"

	"etcdsim-balancer/internal/decision"
	"etcdsim-balancer/internal/routing"
)

const (
	// writeGrace is how long a write may take once the proxy was told to stop. etcd gives up on a write after 7 s.
	writeGrace = 10 * time.Second
	// readGrace is how long other calls may take once the socket is closed. Clients connect again after 1 s, and then after 2.6 s.
	readGrace = 500 * time.Millisecond
	// flushGrace lets gRPC send the response to the last write.
	flushGrace    = 100 * time.Millisecond
	checkInterval = 5 * time.Millisecond
)

// mayChangeState reports whether a client that loses this call cannot know whether it took effect.
func mayChangeState(method string) bool {
	return routing.KindOf(method) == decision.Write ||
		strings.HasPrefix(method, "/etcdserverpb.Cluster/") || strings.HasPrefix(method, "/etcdserverpb.Auth/")
}

// openWrites has the start of each write in flight.
type openWrites struct {
	mu     sync.Mutex
	starts map[grpc.ServerStream]time.Time
}

func (w *openWrites) add(call grpc.ServerStream, start time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.starts[call] = start
}

func (w *openWrites) remove(call grpc.ServerStream) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.starts, call)
}

// await waits until no write in flight matters, or for writeGrace.
func (w *openWrites) await(matters func(start time.Time) bool) {
	for giveUp := time.Now().Add(writeGrace); w.has(matters) && time.Now().Before(giveUp); {
		time.Sleep(checkInterval)
	}
}

func (w *openWrites) has(matters func(start time.Time) bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, start := range w.starts {
		if matters(start) {
			return true
		}
	}
	return false
}

func (p *Proxy) shutDown(server *grpc.Server, listener net.Listener, endStreams func()) {
	told := time.Now()
	p.writes.await(func(start time.Time) bool { return start.Before(told) || time.Since(start) > decision.SlowCall })

	listener.Close()
	endStreams()
	stopped := make(chan struct{})
	go func() {
		server.GracefulStop()
		close(stopped)
	}()
	select {
	case <-stopped:
		p.close()
	case <-time.After(readGrace):
		// The end of the process breaks off the other calls. Their clients see Unavailable, after which they repeat a read.
		p.writes.await(func(start time.Time) bool { return time.Since(start) < writeGrace })
		time.Sleep(flushGrace)
	}
}
