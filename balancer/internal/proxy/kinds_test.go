// Tests that a policy sees the right kind of call, such as a list or a read. It runs the cases of testdata/kinds.json, which the
// simulator's channel runs too.

package proxy

import (
	"context"
	"encoding/json"
	"net"
	"os"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/test/bufconn"

	"etcdsim-balancer/internal/decision"
	"etcdsim-balancer/internal/routing"
)

type kindCase struct {
	Name, Kind string
	Request    struct {
		Kind, Key, RangeEnd string
		Limit               int64
		CountOnly           bool
	}
}

func (c kindCase) call() (method string, request any) {
	key, rangeEnd := []byte(c.Request.Key), []byte(c.Request.RangeEnd)
	if c.Request.Kind == "delete-range" {
		return "/etcdserverpb.KV/DeleteRange", &pb.DeleteRangeRequest{Key: key, RangeEnd: rangeEnd}
	}
	return routing.RangeMethod, &pb.RangeRequest{Key: key, RangeEnd: rangeEnd, Limit: c.Request.Limit, CountOnly: c.Request.CountOnly}
}

func TestPolicySeesKindOfCall(t *testing.T) {
	var cases []kindCase
	text, err := os.ReadFile("../../testdata/kinds.json")
	if err != nil || json.Unmarshal(text, &cases) != nil || len(cases) == 0 {
		t.Fatalf("read %d cases: %v", len(cases), err)
	}
	conn := dialEmptyServer(t)
	expectKind := func(t *testing.T, want string, call func()) {
		before := callsByKind()
		call()
		for kind, count := range callsByKind() {
			if name := decision.Kind(kind).String(); (count > before[kind]) != (name == want) {
				t.Errorf("the policy saw %d calls of the kind %s, want only a %s", count-before[kind], name, want)
			}
		}
	}

	for _, c := range cases {
		method, request := c.call()
		t.Run(c.Name+" from clientv3", func(t *testing.T) {
			expectKind(t, c.Kind, func() { conn.Invoke(t.Context(), method, request, &pb.RangeResponse{}) })
		})
		t.Run(c.Name+" through the proxy", func(t *testing.T) {
			data, err := encoding.GetCodecV2(proto.Name).Marshal(request)
			if err != nil {
				t.Fatal(err)
			}
			expectKind(t, c.Kind, func() { conn.Invoke(t.Context(), method, &frame{data}, &frame{}, asFrames) })
		})
	}
	t.Run("a RangeStream", func(t *testing.T) {
		expectKind(t, "list", func() { conn.NewStream(t.Context(), bidirectional, "/etcdserverpb.KV/RangeStream") })
	})
}

// dialEmptyServer returns a channel with a policy, to a server in memory that refuses every call.
func dialEmptyServer(t *testing.T) *grpc.ClientConn {
	listener, server := bufconn.Listen(1<<16), grpc.NewServer()
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	conn, err := grpc.NewClient("passthrough:///m1", append(routing.DialOptions("round-robin"),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return listener.DialContext(ctx) }))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

func callsByKind() (calls [decision.Kinds]uint64) {
	if members, _ := routing.Report("round-robin", []string{"m1"}); len(members) > 0 {
		return members[0].Calls
	}
	return calls
}
