// Package proxy passes etcd's gRPC calls from a Unix socket to the member that a policy chooses. cmd/leader-proxy is its program.
//
// All clients share one connection to each member. Messages are passed on as bytes; the proxy reads only the cluster ID and the
// term in a response's header. It logs nothing about a call.
package proxy

import (
	"context"
	"fmt"
	"log"
	"math"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"

	"etcdsim-balancer/internal/routing"
)

const (
	// ShutdownTimeout is how long calls in flight may take after the proxy was told to stop. etcd gives up on a write after 7 s.
	ShutdownTimeout = 10 * time.Second
	// maxReconnectDelay replaces gRPC's 2 minutes. Restarting a client does not reset the proxy's backoff, as it would its own.
	maxReconnectDelay = 5 * time.Second
	// streamWorkers are goroutines that gRPC reuses, so that not every call has to grow a new stack. Each open stream occupies
	// one, and kube-apiserver has about 60. Further calls get new goroutines.
	streamWorkers = 256
	// socketWindowBytes fixes HTTP/2's flow control on the socket. Otherwise gRPC follows each request with a ping to estimate
	// the bandwidth. The connections to the members keep that estimate, as clientv3's do.
	socketWindowBytes = 2 << 20
)

// Config says where the proxy sends calls.
type Config struct {
	// Policy is a name in decision.Policies.
	Policy string
	// Addresses has each member's host:port.
	Addresses   []string
	Credentials credentials.TransportCredentials
}

// A Proxy is the connections to the members, and the counters of the calls that it has passed on.
type Proxy struct {
	config  Config
	members *grpc.ClientConn
	calls   callMetrics
}

// New starts to connect to the members, and does not wait for them.
func New(config Config) (*Proxy, error) {
	var state resolver.State
	for _, address := range config.Addresses {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: address, ServerName: address})
	}
	addresses := manual.NewBuilderWithScheme("members")
	addresses.InitialState(state)

	reconnect := backoff.DefaultConfig
	reconnect.MaxDelay = maxReconnectDelay
	members, err := grpc.NewClient("members:///etcd", append(routing.DialOptions(config.Policy),
		routing.MoveStreams(),
		grpc.WithResolvers(addresses),
		grpc.WithTransportCredentials(config.Credentials),
		grpc.WithNoProxy(),
		grpc.WithIdleTimeout(0),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnect, MinConnectTimeout: 20 * time.Second}),
		// The keepalive is kube-apiserver's.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 30 * time.Second, Timeout: 10 * time.Second}),
		// Like clientv3, a call waits for a connection until its deadline. Limits on size are left to the client and to etcd.
		grpc.WithDefaultCallOptions(grpc.WaitForReady(true), grpc.MaxCallRecvMsgSize(math.MaxInt32)),
	)...)
	if err != nil {
		return nil, fmt.Errorf("setting up the connections to etcd: %w", err)
	}
	members.Connect()
	return &Proxy{config: config, members: members}, nil
}

// Serve passes on calls until ctx ends. Then it closes the listener, ends the watch and keep-alive streams so that clients
// resume them later, waits up to ShutdownTimeout for the other calls, and closes the connections to the members.
func (p *Proxy) Serve(ctx context.Context, listener net.Listener) error {
	defer p.members.Close()
	server := grpc.NewServer(
		grpc.UnknownServiceHandler(func(_ any, client grpc.ServerStream) error { return p.handle(ctx, client) }),
		grpc.ForceServerCodecV2(frameCodec{}),
		grpc.MaxRecvMsgSize(math.MaxInt32),
		// Stopping waits for handshakes, so a client that connects and says nothing would hold it up for gRPC's 2 minutes.
		grpc.ConnectionTimeout(ShutdownTimeout),
		grpc.NumStreamWorkers(streamWorkers),
		grpc.StaticStreamWindowSize(socketWindowBytes),
		grpc.StaticConnWindowSize(socketWindowBytes),
		// This is etcd's policy. gRPC's default would hang up on kube-apiserver, which pings every 30 s.
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second}),
	)
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(listener) }()
	select {
	case err := <-failed:
		server.Stop()
		return fmt.Errorf("accepting connections: %w", err)
	case <-ctx.Done():
	}

	log.Print("shutting down")
	listener.Close()
	giveUp := time.AfterFunc(ShutdownTimeout, server.Stop)
	defer giveUp.Stop()
	server.GracefulStop()
	return nil
}
