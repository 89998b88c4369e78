package proxy

// This file checks a running proxy through its socket, for `leader-proxy --check`.

import (
	"context"
	"fmt"
	"net"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"etcdsim-balancer/internal/routing"
)

// pingMethod is the only call that the proxy answers itself.
const pingMethod = "/leaderproxy.Proxy/Ping"

// CheckLive waits until the proxy at a socket responds, whatever the state of etcd. It gives up when ctx ends.
func CheckLive(ctx context.Context, socket string) error {
	if err := callEmpty(ctx, socket, pingMethod); err != nil {
		return fmt.Errorf("no proxy responds at %s: %w", socket, err)
	}
	return nil
}

// CheckReady also requires that a call through the proxy reaches a member that has a leader.
func CheckReady(ctx context.Context, socket string) error {
	if err := CheckLive(ctx, socket); err != nil {
		return err
	}
	ctx = metadata.AppendToOutgoingContext(ctx, rpctypes.MetadataRequireLeaderKey, rpctypes.MetadataHasLeader)
	if err := callEmpty(ctx, socket, routing.HealthMethod); err != nil {
		return fmt.Errorf("the proxy runs, but reaches no member that has a leader: %w", err)
	}
	return nil
}

// callEmpty calls a method with an empty request, and discards the response.
func callEmpty(ctx context.Context, socket, method string) error {
	const retryDelay = 50 * time.Millisecond
	conn, err := grpc.NewClient("passthrough:///localhost",
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", socket)
		}),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: retryDelay, Multiplier: 1, MaxDelay: retryDelay},
			MinConnectTimeout: time.Minute,
		}),
	)
	if err != nil {
		return err
	}
	defer conn.Close()
	return conn.Invoke(ctx, method, &frame{}, &frame{}, asFrames, grpc.WaitForReady(true))
}
