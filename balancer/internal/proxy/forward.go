package proxy

// This file passes on one call: its metadata, deadline and requests to a member, and the member's headers, responses, trailers
// and status back.
//
// Nothing is sent twice, since only the client knows whether that is safe. gRPC itself picks again only if a call never left the
// process, or if HTTP/2 guarantees that the member has not processed it.

import (
	"context"
	"io"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"etcdsim-balancer/internal/decision"
	"etcdsim-balancer/internal/routing"
)

var (
	errShuttingDown = status.Error(codes.Unavailable, "leader-proxy is shutting down")

	oneRequest   = &grpc.StreamDesc{ServerStreams: true}
	manyRequests = &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}
	asFrames     = []grpc.CallOption{grpc.ForceCodecV2(frameCodec{})}
)

// handle serves any call. The context serving ends when the proxy shuts down.
func (p *Proxy) handle(serving context.Context, client grpc.ServerStream) (err error) {
	method, _ := grpc.MethodFromServerStream(client)
	if method == pingMethod {
		return client.SendMsg(&frame{})
	}
	// The client's context has its deadline, and ends when this function returns. The metadata has its token and "hasleader".
	ctx := client.Context()
	if md, ok := metadata.FromIncomingContext(ctx); ok {
		ctx = metadata.NewOutgoingContext(ctx, md)
	}

	kind, start := routing.KindOf(method), time.Now()
	switch {
	case kind == decision.Stream:
		err = p.forwardUntilShutdown(ctx, serving, method, client)
	case strings.HasPrefix(method, "/etcdserverpb.KV/"):
		err = p.forwardRequest(ctx, method, client)
	default:
		err = p.forwardStream(ctx, method, client)
	}
	p.calls.record(kind, status.Code(err), time.Since(start))
	return err
}

// forwardStream works for any method, since every gRPC call is a stream in both directions on the wire.
func (p *Proxy) forwardStream(ctx context.Context, method string, client grpc.ServerStream) error {
	member, err := p.members.NewStream(ctx, manyRequests, method, asFrames...)
	if err != nil {
		return err
	}
	go copyRequests(client, member)
	return copyResponses(member, client, client.SendHeader)
}

// forwardRequest is a shortcut for the frequent methods, which take a single request. It saves a goroutine and some writes.
func (p *Proxy) forwardRequest(ctx context.Context, method string, client grpc.ServerStream) error {
	var request frame
	if err := client.RecvMsg(&request); err != nil {
		return err
	}
	member, err := p.members.NewStream(ctx, oneRequest, method, asFrames...)
	if err != nil {
		return err
	}
	if err := member.SendMsg(&request); err != nil && err != io.EOF {
		return err
	}
	return copyResponses(member, client, client.SetHeader)
}

// forwardUntilShutdown is for streams that never end by themselves, and would hold up a graceful shutdown.
func (p *Proxy) forwardUntilShutdown(ctx, serving context.Context, method string, client grpc.ServerStream) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stopWaiting := context.AfterFunc(serving, cancel)
	defer stopWaiting()
	err := p.forwardStream(ctx, method, client)
	if err != nil && serving.Err() != nil {
		return errShuttingDown
	}
	return err
}

// copyRequests has no errors to report. If the client fails, gRPC ends its context and so the call at the member. If the member
// fails, copyResponses learns why.
func copyRequests(client grpc.ServerStream, member grpc.ClientStream) {
	for {
		var request frame
		err := client.RecvMsg(&request)
		if err == io.EOF {
			member.CloseSend()
		}
		if err != nil || member.SendMsg(&request) != nil {
			return
		}
	}
}

// copyResponses returns the status with which the member ended the call.
func copyResponses(member grpc.ClientStream, client grpc.ServerStream, passHeader func(metadata.MD) error) error {
	// There is no header if the call has failed already. RecvMsg returns the reason.
	if header, _ := member.Header(); header != nil {
		if err := passHeader(header); err != nil {
			return err
		}
	}
	for {
		var response frame
		if err := member.RecvMsg(&response); err != nil {
			client.SetTrailer(member.Trailer())
			if err == io.EOF {
				return nil
			}
			return err
		}
		routing.SawTerm(response.clusterAndTerm())
		if err := client.SendMsg(&response); err != nil {
			return err
		}
	}
}
