package main

import (
	"context"
	"sync"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

type watchOptions struct {
	Key, RangeEnd                              string
	StartRevision                              int64
	PreviousKv, ProgressNotify, RequiresLeader bool
}

func watch(ctx context.Context, client *clientv3.Client, o order) {
	w := o.Watch
	if w.RequiresLeader {
		ctx = clientv3.WithRequireLeader(ctx)
	}
	responses := client.Watch(ctx, w.Key, clientv3.WithRange(w.RangeEnd), clientv3.WithRev(w.StartRevision),
		clientv3.WithCreatedNotify(), when(w.PreviousKv, clientv3.WithPrevKV()), when(w.ProgressNotify, clientv3.WithProgressNotify()))
	for response := range responses {
		if response.CompactRevision != 0 {
			emit(o.ID, "compacted", object{"compactRevision": response.CompactRevision})
			return
		}
		if err := response.Err(); err != nil {
			emit(o.ID, "failed", failure(err))
			return
		}
		events := []object{}
		for _, event := range response.Events {
			events = append(events, object{"isDelete": event.Type == clientv3.EventTypeDelete, "kv": keyValue(event.Kv)})
		}
		emit(o.ID, "answered", object{"header": object{"revision": response.Header.Revision}, "created": response.Created, "events": events})
	}
	emit(o.ID, "failed", failure(context.Canceled))
}

// holders has the order that keeps each lease alive, by etcd's ID.
var holders sync.Map

func keepAlive(ctx context.Context, client *clientv3.Client, o order) {
	id := leaseID(o.LeaseID)
	holders.Store(int64(id), o.ID)
	responses, err := client.KeepAlive(ctx, id)
	must(err)
	for range responses {
	}
	if ctx.Err() == nil {
		emit(o.ID, "lost", nil)
	}
}

// observeRenewals reports the keep-alives that clientv3 sends by itself, and their responses. It changes nothing.
func observeRenewals(ctx context.Context, desc *grpc.StreamDesc, connection *grpc.ClientConn, method string,
	open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
	stream, err := open(ctx, desc, connection, method, options...)
	if err != nil {
		return nil, err
	}
	return observedStream{stream}, nil
}

type observedStream struct{ grpc.ClientStream }

func (s observedStream) SendMsg(message interface{}) error {
	if renewal, ok := message.(*etcdserverpb.LeaseKeepAliveRequest); ok {
		tellHolder(renewal.ID, "sent", nil)
	}
	return s.ClientStream.SendMsg(message)
}

func (s observedStream) RecvMsg(message interface{}) error {
	err := s.ClientStream.RecvMsg(message)
	if r, ok := message.(*etcdserverpb.LeaseKeepAliveResponse); ok && err == nil {
		tellHolder(r.ID, "answered", object{"header": headerOf(r.Header), "leaseId": leaseNumber(r.ID), "ttlSec": r.TTL})
	}
	return err
}

func tellHolder(lease int64, kind string, reply object) {
	if id, ok := holders.Load(lease); ok {
		emit(id.(int), kind, reply)
	}
}
