package pickleader_test

// Package auto acts when a program starts. So these tests start the test binary again, with ETCD_BALANCER set.

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"

	_ "etcdsim-balancer/pickleader/auto"
)

func TestAutoImport(t *testing.T) {
	for balancer, want := range map[string]string{
		"follow-leader": "--- PASS: TestPlainClient",
		"pick-leader":   "--- PASS: TestPlainClient",
		"leader":        `error: ETCD_BALANCER: unknown policy "leader"`,
	} {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=TestPlainClient", "-test.v", "-test.timeout=2m")
		cmd.Env = append(os.Environ(), "ETCD_BALANCER="+balancer, "GORACE=atexit_sleep_ms=0")
		if output, _ := cmd.CombinedOutput(); !strings.Contains(string(output), want) {
			t.Errorf("ETCD_BALANCER=%s: want %q in:\n%s", balancer, want, output)
		}
	}
}

// TestPlainClient has a client without any policy among its dial options.
func TestPlainClient(t *testing.T) {
	// The members that get the writes at first, and just after a response has shown m2's new term.
	want := map[string][2][]uint64{
		"":              {{1, 2, 3}, {1, 2, 3}},
		"pick-leader":   {{1}, {1}},
		"follow-leader": {{1}, {2}},
	}[os.Getenv("ETCD_BALANCER")]

	inVirtualTime(t, func(t *testing.T, c *fakeCluster) {
		client := c.client()
		expectWritesAt(t, client, want[0]...)
		c.elect(2)
		client.Put(t.Context(), "key", "")
		synctest.Wait()
		expectWritesAt(t, client, want[1]...)
	})
	inVirtualTime(t, expectOtherChannelsToKeepRoundRobin)
}

func expectOtherChannelsToKeepRoundRobin(t *testing.T, c *fakeCluster) {
	addresses := manual.NewBuilderWithScheme("other")
	addresses.InitialState(resolver.State{Addresses: []resolver.Address{{Addr: "m1"}, {Addr: "m2"}}})
	conn, err := grpc.NewClient("other:///service", grpc.WithResolvers(addresses), c.dialer(),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(`{"loadBalancingPolicy": "round_robin"}`))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := pb.NewKVClient(conn).Put(t.Context(), &pb.PutRequest{}); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Minute)
	if polls := c.members["m1"].polls.Load(); polls > 0 {
		t.Errorf("a channel that is not clientv3's has polled %d times", polls)
	}
}
