//go:build linux

package etcdtest

// This file has the forms of Start and Dial that fail a test and clean up after it.

import (
	"context"
	"os"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// NewCluster starts a cluster for a test. It skips the test with -short, or if etcd is neither on PATH nor named by ETCDSIM_ETCD.
func NewCluster(t *testing.T, options Options) *Cluster {
	t.Helper()
	if _, err := Program(); testing.Short() || err != nil && os.Getenv("ETCDSIM_ETCD") == "" {
		t.Skip("needs etcd")
	}
	cluster, err := Start(options)
	Must(t, err)
	t.Cleanup(cluster.Stop)
	return cluster
}

// NewClient returns a client for a test.
func NewClient(t *testing.T, endpoints []string, options ...grpc.DialOption) *clientv3.Client {
	t.Helper()
	client, err := Dial(endpoints, options...)
	Must(t, err)
	t.Cleanup(func() { client.Close() })
	return client
}

// Must ends the test if there is an error.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Eventually repeats an attempt until it returns nil, and ends the test if that takes longer than Patience.
func Eventually(t *testing.T, what string, attempt func(context.Context) error) {
	t.Helper()
	for start := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		err := attempt(ctx)
		cancel()
		if err == nil {
			return
		}
		if time.Since(start) > Patience {
			t.Fatalf("waiting until %s: %v", what, err)
		}
	}
}
