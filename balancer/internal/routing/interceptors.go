package routing

// This file does what a balancer cannot: it recognises lists, reads the term in responses, and ends streams and reads.

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"etcdsim-balancer/internal/decision"
)

// rangeStreamMethod sends the response to a list in parts. It exists from etcd 3.7 on.
const rangeStreamMethod = "/etcdserverpb.KV/RangeStream"

type listKey struct{}

// markLists notes in a call's context that it is a list, since a picker gets the context but not the request.
func markLists(ctx context.Context, method string, request, response any, conn *grpc.ClientConn,
	invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	if ranged, ok := request.(interface{ GetRangeEnd() []byte }); ok && method == RangeMethod && len(ranged.GetRangeEnd()) > 0 {
		ctx = context.WithValue(ctx, listKey{}, true)
	}
	return invoke(ctx, method, request, response, conn, options...)
}

// isList reports whether a call is a decision.List. After ReplaceRoundRobin, which adds no interceptors, a Range never is.
func isList(call balancer.PickInfo) bool {
	return call.FullMethodName == rangeStreamMethod || call.Ctx.Value(listKey{}) != nil
}

// ReadTerm passes the header of one of etcd's responses to SawTerm. It ignores any other message.
func ReadTerm(message any) {
	if response, ok := message.(interface{ GetHeader() *pb.ResponseHeader }); ok {
		header := response.GetHeader()
		SawTerm(header.GetClusterId(), header.GetRaftTerm())
	}
}

func readUnaryTerm(ctx context.Context, method string, request, response any, conn *grpc.ClientConn,
	invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	err := invoke(ctx, method, request, response, conn, options...)
	if err == nil {
		ReadTerm(response)
	}
	return err
}

func readStreamTerms(ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string,
	open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
	stream, err := open(ctx, desc, conn, method, options...)
	if err != nil {
		return nil, err
	}
	return termReadingStream{stream}, nil
}

type termReadingStream struct{ grpc.ClientStream }

func (s termReadingStream) RecvMsg(message any) error {
	err := s.ClientStream.RecvMsg(message)
	if err == nil {
		ReadTerm(message)
	}
	return err
}

// errMoved has the code Unavailable, after which clientv3 repeats a Range, and resumes the watches of a stream on a new one.
var errMoved = status.Error(codes.Unavailable, "this call has to move to another member")

// MoveRanges lets an eager policy end the Range calls that wait at a stalled member. It needs a channel ForPolls beside it:
// a probe that waited behind a large response would end that very call.
func MoveRanges() grpc.DialOption { return grpc.WithChainUnaryInterceptor(makeRangeMovable) }

func makeRangeMovable(ctx context.Context, method string, request, response any, conn *grpc.ClientConn,
	invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	if method != RangeMethod {
		return invoke(ctx, method, request, response, conn, options...)
	}
	ctx, h := withHandle(ctx)
	return h.finish(ctx, invoke(ctx, method, request, response, conn, options...))
}

// MoveStreams lets a policy end watch and keep-alive streams, so that the client opens them at another member.
func MoveStreams() grpc.DialOption { return grpc.WithChainStreamInterceptor(makeMovable) }

func makeMovable(ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string,
	open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
	if KindOf(method) != decision.Stream {
		return open(ctx, desc, conn, method, options...)
	}
	ctx, h := withHandle(ctx)
	stream, err := open(ctx, desc, conn, method, options...)
	if err != nil {
		return nil, h.finish(ctx, err)
	}
	return &movableStream{ClientStream: stream, ctx: ctx, handle: h}, nil
}

type movableStream struct {
	grpc.ClientStream
	ctx    context.Context
	handle *handle
}

func (s *movableStream) SendMsg(message any) error {
	s.handle.noteMessage()
	return s.ClientStream.SendMsg(message)
}

func (s *movableStream) RecvMsg(message any) error {
	if err := s.ClientStream.RecvMsg(message); err != nil {
		return s.handle.finish(s.ctx, err)
	}
	s.handle.noteMessage()
	return nil
}

// finish releases a call's context, and returns the error for the caller. gRPC reports a moved call as Canceled, which would make
// clientv3 give up.
func (h *handle) finish(ctx context.Context, err error) error {
	h.end(nil)
	if err != nil && context.Cause(ctx) == errMoved {
		return errMoved
	}
	return err
}
