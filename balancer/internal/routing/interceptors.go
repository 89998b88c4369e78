package routing

// This file does the two things that a balancer cannot: it reads the term in responses, and it ends streams.

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"etcdsim-balancer/internal/decision"
)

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

// errMoved has the code Unavailable, after which clientv3 opens a new stream and resumes each watch at its next revision.
var errMoved = status.Error(codes.Unavailable, "the member does not respond, so this stream has to move to another")

// endStreamKey is the key under which a movable stream's context carries the function that ends it, for the picker to find.
type endStreamKey struct{}

// MoveStreams lets an eager policy end the watch and keep-alive streams of a silent member.
func MoveStreams() grpc.DialOption { return grpc.WithChainStreamInterceptor(makeMovable) }

func makeMovable(ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string,
	open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
	if KindOf(method) != decision.Stream {
		return open(ctx, desc, conn, method, options...)
	}
	ctx, end := context.WithCancelCause(ctx)
	s := &movableStream{ctx: ctx, end: end}
	var err error
	s.ClientStream, err = open(context.WithValue(ctx, endStreamKey{}, end), desc, conn, method, options...)
	if err != nil {
		return nil, s.finish(err)
	}
	return s, nil
}

type movableStream struct {
	grpc.ClientStream
	ctx context.Context
	end context.CancelCauseFunc
}

func (s *movableStream) RecvMsg(message any) error {
	if err := s.ClientStream.RecvMsg(message); err != nil {
		return s.finish(err)
	}
	return nil
}

// finish releases the context, and returns the error for the caller. gRPC reports a moved stream as Canceled, which would make
// clientv3 give up its watches.
func (s *movableStream) finish(err error) error {
	s.end(nil)
	if context.Cause(s.ctx) == errMoved {
		return errMoved
	}
	return err
}
