package routing

// This file gives the checks of checks.go access to a channel's TCP connections, which gRPC hides from a balancer.

import (
	"context"
	"net"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"etcdsim-balancer/internal/decision"
)

// WithCheckedConnections is like grpc.WithTransportCredentials, and also has stuck connections replaced. Each channel needs an option
// of its own, a target whose scheme is one of Purposes, and addresses whose ServerName is their host:port.
func WithCheckedConnections(inner credentials.TransportCredentials) grpc.DialOption {
	return grpc.WithTransportCredentials(&socketRecorder{TransportCredentials: inner})
}

// A socketRecorder wraps a channel's credentials, because gRPC shows those each new connection, and hands them to the balancer.
type socketRecorder struct {
	credentials.TransportCredentials
	sockets sync.Map // the latest *socket for each host:port
}

func (r *socketRecorder) Clone() credentials.TransportCredentials { return r }

func (r *socketRecorder) ClientHandshake(ctx context.Context, address string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	s := &socket{Conn: raw}
	r.sockets.Store(address, s)
	return r.TransportCredentials.ClientHandshake(ctx, address, s)
}

// latest returns the most recent connection to an address, or nil.
func (r *socketRecorder) latest(address string) *socket {
	value, _ := r.sockets.Load(address)
	s, _ := value.(*socket)
	return s
}

// A socket counts the bytes that a connection receives. It lies below TLS, so a part of a record counts too.
type socket struct {
	net.Conn
	receivedBytes atomic.Uint64
}

func (s *socket) Read(buffer []byte) (int, error) {
	n, err := s.Conn.Read(buffer)
	s.receivedBytes.Add(uint64(n))
	return n, err
}

func (s *socket) traffic() decision.Traffic {
	traffic := outgoingTraffic(s.Conn)
	traffic.ReceivedBytes = s.receivedBytes.Load()
	return traffic
}

// abort closes the connection and discards what it has not sent, so that the kernel delivers no write that has already failed.
// gRPC then ends the connection's calls and streams with Unavailable, and connects again.
func (s *socket) abort() {
	if tcp, ok := s.Conn.(*net.TCPConn); ok {
		tcp.SetLinger(0)
	}
	s.Close()
}
