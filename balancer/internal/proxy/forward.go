package proxy

// This file passes on one call: its metadata, deadline and requests to a member, and the member's headers, responses, trailers
// and status back.
//
// Nothing is sent twice, since only the client knows whether that is safe. gRPC itself picks again only if a call never left the
// process, or if HTTP/2 guarantees that the member has not processed it.

import (
	"context"
	"io"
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

	bidirectional = &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}
	asFrames      = grpc.ForceCodecV2(frameCodec{})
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
	defer func() { p.calls.record(kind, status.Code(err), time.Since(start)) }()
	members, err := p.channelFor(ctx, kind)
	if err != nil {
		return err
	}
	defer members.release()
	if mayChangeState(method) {
		p.writes.add(client, start)
		defer p.writes.remove(client)
	}

	switch {
	case kind == decision.Stream:
		return members.forwardUntilShutdown(ctx, serving, method, client)
	case kind == decision.Write || method == routing.RangeMethod:
		return members.forwardUnary(ctx, method, client)
	}
	return members.forwardStream(ctx, method, client)
}

// channelFor waits until the proxy has started. The caller must release the channel.
func (p *Proxy) channelFor(ctx context.Context, kind decision.Kind) (*pooledChannel, error) {
	select {
	case <-p.started:
	case <-ctx.Done():
		return nil, status.FromContextError(ctx.Err()).Err()
	}
	if kind == decision.Stream {
		return p.forStreams.acquire()
	}
	return p.forCalls.acquire()
}

// forwardStream works for any method, since every gRPC call is a stream in both directions on the wire.
func (c *pooledChannel) forwardStream(ctx context.Context, method string, client grpc.ServerStream) error {
	member, err := c.NewStream(ctx, bidirectional, method, asFrames)
	if err != nil {
		return err
	}
	go copyRequests(client, member)
	return copyResponses(member, client)
}

// forwardUnary is a shortcut for the frequent methods, which have one request and one response. It saves two goroutines per call.
func (c *pooledChannel) forwardUnary(ctx context.Context, method string, client grpc.ServerStream) error {
	var request, response frame
	if err := client.RecvMsg(&request); err != nil {
		return err
	}
	var header, trailer metadata.MD
	err := c.Invoke(ctx, method, &request, &response, asFrames, grpc.Header(&header), grpc.Trailer(&trailer))
	client.SetHeader(header)
	client.SetTrailer(trailer)
	if err != nil {
		return err
	}
	routing.SawTerm(response.clusterAndTerm())
	return client.SendMsg(&response)
}

// forwardUntilShutdown is for streams that never end by themselves, and would hold up a graceful shutdown.
func (c *pooledChannel) forwardUntilShutdown(ctx, serving context.Context, method string, client grpc.ServerStream) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stopWaiting := context.AfterFunc(serving, cancel)
	defer stopWaiting()
	err := c.forwardStream(ctx, method, client)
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
func copyResponses(member grpc.ClientStream, client grpc.ServerStream) error {
	// There is no header if the call has failed already. RecvMsg returns the reason.
	if header, _ := member.Header(); header != nil {
		if err := client.SendHeader(header); err != nil {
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
