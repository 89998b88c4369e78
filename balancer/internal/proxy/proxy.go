// Package proxy passes etcd's gRPC calls from a Unix socket to the member that a policy chooses. cmd/leader-proxy is its program.
//
// The clients share three connections to each member: for calls, for streams and for polls. Messages are passed on as bytes; the
// proxy reads only the cluster ID and the term in a response's header. It logs nothing about a call.
package proxy

import (
	"context"
	"fmt"
	"log"
	"math"
	"net"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"

	"etcdsim-balancer/internal/routing"
)

// Version is that of the release of etcdsim that has this module.
const Version = "2.3.0"

const (
	// firstPollTimeout is how long the first calls wait for the other members once one is connected.
	firstPollTimeout = 500 * time.Millisecond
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
	config                         Config
	limit                          *streamLimit
	forCalls, forStreams, forPolls pool
	// started is closed when enough is known about the members to pass on calls.
	started chan struct{}
	writes  openWrites
	calls   callMetrics
}

// New starts to connect to the members, and does not wait for them.
func New(config Config) (*Proxy, error) {
	p := &Proxy{
		config:  config,
		limit:   newStreamLimit(config.Credentials),
		started: make(chan struct{}),
		writes:  openWrites{starts: map[grpc.ServerStream]time.Time{}},
	}
	for scheme, pool := range p.poolsByScheme() {
		pool.limit = p.limit
		pool.dial = func() (*grpc.ClientConn, error) { return p.dial(scheme) }
		if err := pool.grow(); err != nil {
			p.close()
			return nil, err
		}
	}
	go p.awaitFirstPoll()
	return p, nil
}

func (p *Proxy) poolsByScheme() map[string]*pool {
	return map[string]*pool{routing.ForCalls: &p.forCalls, routing.ForStreams: &p.forStreams, routing.ForPolls: &p.forPolls}
}

func (p *Proxy) close() {
	for _, pool := range p.poolsByScheme() {
		pool.close()
	}
}

// awaitFirstPoll keeps the first calls from a learner or a foreign member that merely connects sooner than the others.
func (p *Proxy) awaitFirstPoll() {
	defer close(p.started)
	<-p.limit.known
	for giveUp := time.Now().Add(firstPollTimeout); time.Now().Before(giveUp); time.Sleep(checkInterval) {
		members, _ := routing.Report(p.config.Policy, p.config.Addresses)
		if len(members) == 1 || !slices.ContainsFunc(members, func(m routing.MemberReport) bool { return !m.IsKnown }) {
			return
		}
	}
}

// dial returns a new channel, with a connection to each member.
func (p *Proxy) dial(scheme string) (*grpc.ClientConn, error) {
	var state resolver.State
	for _, address := range p.config.Addresses {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: address, ServerName: address})
	}
	addresses := manual.NewBuilderWithScheme(scheme)
	addresses.InitialState(state)

	reconnect := backoff.DefaultConfig
	reconnect.MaxDelay = maxReconnectDelay
	members, err := grpc.NewClient(scheme+":///etcd", append(routing.DialOptions(p.config.Policy),
		routing.MoveStreams(),
		routing.MoveRanges(),
		grpc.WithResolvers(addresses),
		routing.WithCheckedConnections(p.limit),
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
	return members, nil
}

// Serve passes on calls until ctx ends. Then it shuts down as shutdown.go describes, and the process must end.
func (p *Proxy) Serve(ctx context.Context, listener net.Listener) error {
	serving, endStreams := context.WithCancel(context.Background())
	defer endStreams()
	server := grpc.NewServer(
		grpc.UnknownServiceHandler(func(_ any, client grpc.ServerStream) error { return p.handle(serving, client) }),
		grpc.ForceServerCodecV2(frameCodec{}),
		grpc.MaxRecvMsgSize(math.MaxInt32),
		// Stopping waits for handshakes, so a client that connects and says nothing would hold it up for gRPC's 2 minutes.
		grpc.ConnectionTimeout(2*time.Second),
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
	p.shutDown(server, listener, endStreams)
	return nil
}
