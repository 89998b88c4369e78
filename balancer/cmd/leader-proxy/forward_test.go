//go:build linux

package main

// These tests put the proxy before a fake member, which can respond in ways that etcd does not on demand.

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"etcdsim-balancer/internal/etcdtest"
	"etcdsim-balancer/internal/routing"
)

const (
	putMethod    = "/etcdserverpb.KV/Put"
	statusMethod = "/etcdserverpb.Maintenance/Status"
	watchMethod  = "/etcdserverpb.Watch/Watch"
	clusterID    = 0xfedcba9876543210
	hugeBytes    = 4<<20 + 100 // gRPC's default limit is 4 MiB.
)

// The proxy forwards each of these in its own way.
var methods = []string{putMethod, watchMethod, "/future.Service/Method"}

type fakeMember struct {
	*grpc.Server
	url string
}

// startFakeMember serves every method but Status and Range with one handler. Its Status names a leader that is not among the endpoints.
func startFakeMember(t *testing.T, handle func(grpc.ServerStream) error, options ...grpc.ServerOption) fakeMember {
	return serveFake(t, func(method string, stream grpc.ServerStream) error {
		switch method {
		case statusMethod:
			return stream.SendMsg(&pb.StatusResponse{Header: &pb.ResponseHeader{ClusterId: clusterID, MemberId: 1}, Leader: 99})
		case routing.RangeMethod:
			return stream.SendMsg(&pb.RangeResponse{})
		}
		return handle(stream)
	}, options...)
}

func serveFake(t *testing.T, handle func(method string, stream grpc.ServerStream) error, options ...grpc.ServerOption) fakeMember {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	handler := grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(stream)
		if method == routing.HealthMethod {
			return stream.SendMsg(&wrapperspb.BytesValue{})
		}
		return handle(method, stream)
	})
	server := grpc.NewServer(append(options, handler, grpc.MaxRecvMsgSize(2*hugeBytes))...)
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	return fakeMember{Server: server, url: "http://" + listener.Addr().String()}
}

func echo(stream grpc.ServerStream) error {
	for {
		var message wrapperspb.BytesValue
		if err := stream.RecvMsg(&message); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if err := stream.SendMsg(&message); err != nil {
			return err
		}
	}
}

// dial returns a plain gRPC client, which unlike clientv3 repeats nothing.
func (p *runningProxy) dial(t *testing.T) *grpc.ClientConn {
	conn, err := grpc.NewClient("unix://"+p.socket, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(2*hugeBytes)))
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	return conn
}

func patientContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), etcdtest.Patience)
	t.Cleanup(cancel)
	return ctx
}

// send makes a call with a small request.
func send(ctx context.Context, conn *grpc.ClientConn, method string, options ...grpc.CallOption) error {
	return conn.Invoke(ctx, method, wrapperspb.Bytes([]byte(secret)), &wrapperspb.BytesValue{}, options...)
}

func await[T any](t *testing.T, channel <-chan T) T {
	t.Helper()
	select {
	case value := <-channel:
		return value
	case <-time.After(etcdtest.Patience):
		t.Fatal("waited in vain")
		panic("unreachable")
	}
}

func TestMessagesPassUnchanged(t *testing.T) {
	t.Parallel()
	conn := startProxy(t, []string{startFakeMember(t, echo).url}).dial(t)
	for _, method := range methods {
		for _, size := range []int{0, 10, hugeBytes} {
			request := bytes.Repeat([]byte(secret+"."), size/7)
			var response wrapperspb.BytesValue
			must(t, conn.Invoke(patientContext(t), method, wrapperspb.Bytes(request), &response))
			if !bytes.Equal(response.Value, request) {
				t.Errorf("%s: %d bytes came back as %d others", method, len(request), len(response.Value))
			}
		}
	}
}

func TestMetadataDeadlineAndStatusPassUnchanged(t *testing.T) {
	t.Parallel()
	refusal, err := status.New(codes.FailedPrecondition, "no "+secret).WithDetails(wrapperspb.String("a detail"))
	must(t, err)
	contexts := make(chan context.Context, 1)
	member := startFakeMember(t, func(stream grpc.ServerStream) error {
		contexts <- stream.Context()
		stream.SetHeader(metadata.Pairs("a-header", "1"))
		stream.SetTrailer(metadata.Pairs("a-trailer", "2"))
		return refusal.Err()
	})
	conn := startProxy(t, []string{member.url}).dial(t)

	for _, method := range methods {
		sent := metadata.Pairs("token", secret, "hasleader", "true", "raw-bin", "\x00\xff", "raw-bin", "second")
		deadline := time.Now().Add(time.Hour)
		ctx, cancel := context.WithDeadline(metadata.NewOutgoingContext(t.Context(), sent), deadline)
		var header, trailer metadata.MD
		err := send(ctx, conn, method, grpc.Header(&header), grpc.Trailer(&trailer))
		cancel()

		atMember := await(t, contexts)
		for key, want := range sent {
			if got := metadata.ValueFromIncomingContext(atMember, key); !slices.Equal(got, want) {
				t.Errorf("%s: the metadata %s is %q, want %q", method, key, got, want)
			}
		}
		// gRPC sends the time that is left, so each hop adds its own delay.
		if got, _ := atMember.Deadline(); got.Sub(deadline).Abs() > etcdtest.Patience {
			t.Errorf("%s: the deadline is %v, want %v", method, got, deadline)
		}
		if got := status.Convert(err).Proto(); !proto.Equal(got, refusal.Proto()) {
			t.Errorf("%s: the status is %v, want %v", method, got, refusal.Proto())
		}
		if !slices.Equal(header["a-header"], []string{"1"}) || !slices.Equal(trailer["a-trailer"], []string{"2"}) {
			t.Errorf("%s: the header is %v, and the trailer %v", method, header, trailer)
		}
	}
}

func TestCancellationReachesTheMember(t *testing.T) {
	t.Parallel()
	contexts := make(chan context.Context, 1)
	member := startFakeMember(t, func(stream grpc.ServerStream) error {
		contexts <- stream.Context()
		<-stream.Context().Done()
		return nil
	})
	conn := startProxy(t, []string{member.url}).dial(t)
	for _, method := range methods {
		ctx, cancel := context.WithCancel(t.Context())
		go send(ctx, conn, method)
		atMember := await(t, contexts)
		cancel()
		await(t, atMember.Done())
	}
}

func TestWritesAreNotRepeated(t *testing.T) {
	t.Parallel()
	// The first write is refused, and the second loses its connection. Either would succeed if it were sent again.
	var writes atomic.Int32
	toCrash := make(chan int, 1)
	var members []fakeMember
	for i := range 2 {
		members = append(members, startFakeMember(t, func(stream grpc.ServerStream) error {
			switch writes.Add(1) {
			case 1:
				return status.Error(codes.Unavailable, "etcdserver: leader changed")
			case 2:
				toCrash <- i
				<-stream.Context().Done()
			}
			return echo(stream)
		}))
	}
	go func() { members[<-toCrash].Stop() }()
	proxy := startProxy(t, []string{members[0].url, members[1].url}, withMetrics...)
	conn := proxy.dial(t)

	for i, want := range []codes.Code{codes.Unavailable, codes.Unavailable, codes.OK} {
		if err := send(patientContext(t), conn, putMethod); status.Code(err) != want || int(writes.Load()) != i+1 {
			t.Fatalf("write %d: got %v, want %v; the members have received %d", i+1, err, want, writes.Load())
		}
	}
	metrics := proxy.metrics(t)
	for name, want := range map[string]float64{
		`calls_total{kind="write",code="Unavailable"}`:         2,
		`calls_total{kind="write",code="OK"}`:                  1,
		`call_duration_seconds_bucket{kind="write",le="+Inf"}`: 3,
		`call_duration_seconds_count{kind="read"}`:             0,
		`info{policy="follow-leader"}`:                         1,
	} {
		if got, ok := metrics[name]; !ok || got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
}

func TestANewTermInAResponseCausesAPoll(t *testing.T) {
	t.Parallel()
	var term atomic.Uint64
	respond := func(stream grpc.ServerStream) error {
		header := &pb.ResponseHeader{ClusterId: clusterID, MemberId: 1 << 63, Revision: 1 << 62, RaftTerm: term.Add(1)}
		return stream.SendMsg(&pb.PutResponse{Header: header})
	}
	urls := []string{startFakeMember(t, respond).url, startFakeMember(t, respond).url}
	for _, method := range []string{putMethod, watchMethod} {
		start := time.Now()
		proxy := startProxy(t, urls, withMetrics...)
		conn := proxy.dial(t)
		eventually(t, "there are more polls than time and two new connections explain", func(ctx context.Context) error {
			if err := conn.Invoke(ctx, method, &pb.PutRequest{}, &pb.PutResponse{}); err != nil {
				return err
			}
			if polls := proxy.metrics(t)["polls_total"]; polls <= time.Since(start).Seconds()/2+2 {
				return fmt.Errorf("%s: there were %v", method, polls)
			}
			return nil
		})
	}
}
