// Package pickleader makes etcd's clientv3 send calls to the leader, which saves each of them the round trip from a follower
// to the leader. It is experimental, and relies on parts of gRPC that are marked experimental too.
//
//	client, err := clientv3.New(clientv3.Config{
//		Endpoints:   []string{"10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379"},
//		DialOptions: append(pickleader.FollowLeader.DialOptions(), pickleader.MoveStreams()),
//	})
//
// A policy finds the leader by asking every endpoint for its Status, over the client's own connections. Clients of one process
// that have the same policy and endpoints share this poll. While no leader is known or reachable, calls go round robin, as they
// do without this package. A policy only chooses a member: it never repeats a call. Learners get no calls, and neither do
// members of another cluster than that of most endpoints.
//
// Changes of the leader and of the members' fitness are logged through grpclog, at the level INFO.
package pickleader

import (
	"fmt"
	"slices"

	"google.golang.org/grpc"

	"etcdsim-balancer/internal/routing"
)

// A Policy says which calls go to the leader, and how soon a new leader is found.
type Policy string

const (
	// FollowLeader sends calls to the leader, and spreads watch and keep-alive streams over the members. It polls every 2 s, and
	// at any sign of trouble. It avoids a member that serves a linearizable read much later than another.
	FollowLeader Policy = "follow-leader"
	// NearestHealthy sends calls and streams to the member with the lowest RTT. It polls and avoids members as FollowLeader does.
	NearestHealthy Policy = "nearest-healthy"
	// PickLeader sends all calls and streams to the leader, and polls every 5 s. If that member hangs, all watches stall until
	// the client's keepalive closes the connection.
	PickLeader Policy = "pick-leader"
	// WritesToLeader sends writes to the leader and all else round robin, and polls every 5 s.
	WritesToLeader Policy = "writes-to-leader"
)

// Policies lists all policies.
func Policies() []Policy { return []Policy{FollowLeader, PickLeader, WritesToLeader, NearestHealthy} }

// ParsePolicy returns the policy with a name such as "follow-leader".
func ParsePolicy(name string) (Policy, error) {
	if !slices.Contains(Policies(), Policy(name)) {
		return "", fmt.Errorf("unknown policy %q: expected %s, %s, %s or %s", name, FollowLeader, NearestHealthy, PickLeader, WritesToLeader)
	}
	return Policy(name), nil
}

// DialOptions returns the options for clientv3.Config that select the policy. With an unknown policy, clientv3.New fails.
func (p Policy) DialOptions() []grpc.DialOption { return routing.DialOptions(string(p)) }

// MoveStreams is a further option for FollowLeader and NearestHealthy. It ends the watch and keep-alive streams of an unfit member,
// and clientv3 resumes them at another. A watch fails instead if its last revision is compacted, so ask for progress notifications.
func MoveStreams() grpc.DialOption { return routing.MoveStreams() }
