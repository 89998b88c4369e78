// Package routing connects the policies of package decision to gRPC. Package pickleader and the proxy are built on it.
//
// A channel is one grpc.ClientConn, with a connection to each member. All channels of a process that have the same policy and
// endpoints share a tracker, which polls the members and knows who leads and who is fit. For each call, a channel's picker asks that tracker.
//
// gRPC tells a balancer nothing about responses, and does not let it end a stream. The interceptors in interceptors.go do both.
package routing

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/balancer/endpointsharding"
	"google.golang.org/grpc/balancer/pickfirst"
	"google.golang.org/grpc/balancer/roundrobin"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/grpclog"

	"etcdsim-balancer/internal/decision"
)

// Logf reports changes of the leader and of the members' health. A program may replace it before it dials.
var Logf = grpclog.Component("pickleader").Infof

// namePrefix keeps the policies' names apart from those of other balancers in gRPC's registry.
const namePrefix = "etcdsim-"

// The scheme of a channel's target can name what the channel carries.
const (
	ForCalls   = "calls"
	ForStreams = "streams"
	// ForPolls carries nothing but polls, so that they wait behind no large response.
	ForPolls = "polls"
)

// Purposes lists the schemes of the proxy's channels.
var Purposes = []string{ForCalls, ForStreams, ForPolls}

func init() {
	for policy := range decision.Policies {
		balancer.Register(builder{policy: policy})
	}
}

// DialOptions gives a channel one of the policies in decision.Policies.
func DialOptions(policy string) []grpc.DialOption {
	options := []grpc.DialOption{
		// clientv3's resolver names round_robin in a service config, which would silently win over the default.
		grpc.WithDisableServiceConfig(),
		grpc.WithDefaultServiceConfig(fmt.Sprintf(`{"loadBalancingConfig": [{%q: {}}]}`, namePrefix+policy)),
		grpc.WithChainUnaryInterceptor(markLists),
	}
	if decision.Policies[policy].Eager {
		options = append(options, grpc.WithChainUnaryInterceptor(readUnaryTerm), grpc.WithChainStreamInterceptor(readStreamTerms))
	}
	return options
}

// ReplaceRoundRobin gives a policy to every clientv3 of this process. Only an init function may call it.
func ReplaceRoundRobin(policy string) {
	balancer.Register(replacement{Builder: balancer.Get(roundrobin.Name), forEtcd: builder{policy: policy}})
}

// replacement takes the place of gRPC's round robin, and leaves the channels to other servers than etcd to it.
type replacement struct {
	balancer.Builder
	forEtcd builder
}

func (r replacement) Build(cc balancer.ClientConn, options balancer.BuildOptions) balancer.Balancer {
	if options.Target.URL.Scheme == "etcd-endpoints" {
		return r.forEtcd.Build(cc, options)
	}
	return r.Builder.Build(cc, options)
}

type builder struct{ policy string }

func (b builder) Name() string { return namePrefix + b.policy }

// Build leaves connecting and reconnecting to the same parts of gRPC that its round robin uses.
func (b builder) Build(cc balancer.ClientConn, options balancer.BuildOptions) balancer.Balancer {
	c := &channel{ClientConn: cc, policy: b.policy, purpose: options.Target.URL.Scheme}
	c.recorder, _ = options.DialCreds.(*socketRecorder)
	connections := endpointsharding.NewBalancer(c, options, balancer.Get(pickfirst.Name).Build, endpointsharding.Options{})
	return &channelBalancer{Balancer: connections, channel: c}
}

type channelBalancer struct {
	balancer.Balancer
	channel *channel
}

func (b *channelBalancer) Close() {
	b.Balancer.Close()
	b.channel.close()
}

// channel stands between gRPC and the balancer that manages the connections, and replaces that balancer's pickers.
type channel struct {
	balancer.ClientConn
	policy   string
	purpose  string          // in the proxy, one of Purposes
	recorder *socketRecorder // nil unless the connections are checked

	mu      sync.Mutex
	tracker *tracker
	closed  bool
	state   balancer.State // the last that gRPC was given
}

// A link is the state of one channel's connection to one member.
type link struct {
	subConn balancer.SubConn // nil unless the connection is ready
	err     error            // why connecting failed, if it did
}

// UpdateState is called whenever the endpoints or the state of a connection change.
func (c *channel) UpdateState(state balancer.State) {
	addresses, links := linksOf(state.Picker)
	c.mu.Lock()
	defer c.mu.Unlock()
	tracker := c.report(addresses, links)
	if tracker != nil && state.ConnectivityState == connectivity.Ready {
		// Without a random start, the first stream of every client would go to the same member.
		state.Picker = &picker{channel: c, tracker: tracker, links: links, turn: rand.Uint32()}
	}
	c.state = state
	c.ClientConn.UpdateState(state)
}

// pickAgain makes gRPC pick again for the calls that wait.
func (c *channel) pickAgain() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed {
		c.ClientConn.UpdateState(c.state)
	}
}

// report passes the state of the connections to the tracker of these addresses, and returns that tracker. It needs c.mu.
func (c *channel) report(addresses []string, links []link) *tracker {
	if c.tracker != nil && !slices.Equal(c.tracker.addresses, addresses) {
		c.tracker.leave(c)
		c.tracker = nil
	}
	if c.closed || len(addresses) == 0 {
		return nil
	}
	if c.tracker == nil {
		c.tracker = joinTracker(c.policy, addresses)
	}
	c.tracker.setLinks(c, links)
	return c.tracker
}

func (c *channel) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	c.report(nil, nil)
}

// linksOf returns the members' addresses in sorted order, and the link to each.
func linksOf(sharded balancer.Picker) (addresses []string, links []link) {
	byAddress := map[string]link{}
	for _, child := range endpointsharding.ChildStatesFromPicker(sharded) {
		if len(child.Endpoint.Addresses) == 0 {
			continue
		}
		var l link
		// In these two states a child's picker only returns its connection or its error. In others, picking would start to connect.
		if state := child.State.ConnectivityState; state == connectivity.Ready || state == connectivity.TransientFailure {
			result, err := child.State.Picker.Pick(balancer.PickInfo{Ctx: context.Background()})
			l = link{subConn: result.SubConn, err: err}
		}
		byAddress[child.Endpoint.Addresses[0].Addr] = l
	}
	addresses = slices.Sorted(maps.Keys(byAddress))
	for _, address := range addresses {
		links = append(links, byAddress[address])
	}
	return addresses, links
}

// picker chooses among the links of a channel, at least one of which is ready.
type picker struct {
	tracker *tracker
	links   []link
	channel *channel
	turn    uint32 // of round robin; guarded by tracker.mu
}

func (p *picker) Pick(info balancer.PickInfo) (balancer.PickResult, error) {
	kind := KindOf(info.FullMethodName)
	if isList(info) {
		kind = decision.List
	}
	member, ok := p.tracker.choose(kind, p)
	if !ok {
		return balancer.PickResult{}, balancer.ErrNoSubConnAvailable
	}
	result := balancer.PickResult{SubConn: p.links[member].subConn}
	if kind == decision.Stream {
		result.Done = p.tracker.followStream(info.Ctx, member)
	} else {
		result.Done = p.tracker.followCall(info.Ctx, member)
	}
	return result, nil
}

// RangeMethod is the read that clientv3 repeats after Unavailable.
const RangeMethod = "/etcdserverpb.KV/Range"

// KindOf classifies a gRPC method, without its request. So a Txn that only reads counts as a write, and a list as a read.
func KindOf(method string) decision.Kind {
	switch method {
	case "/etcdserverpb.KV/Put", "/etcdserverpb.KV/DeleteRange", "/etcdserverpb.KV/Txn", "/etcdserverpb.KV/Compact",
		"/etcdserverpb.Lease/LeaseGrant", "/etcdserverpb.Lease/LeaseRevoke":
		return decision.Write
	case "/etcdserverpb.Watch/Watch", "/etcdserverpb.Lease/LeaseKeepAlive":
		return decision.Stream
	}
	return decision.Read
}
