package main

// This file has what is needed only if the library drives the run ("etcdsim check --raft PROGRAM --safety-only").
// Its counterpart is src/search/core/library-run.ts.

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"
)

// A network keeps all messages of a run, and etcdsim delivers them by their position. So a message arrives as it was sent, even if a
// changed library puts something into it that the protocol cannot express.
type network struct{ sent []*pb.Message }

// send adds messages, each followed by the responses that it carries.
func (n *network) send(messages []*pb.Message) {
	for _, m := range messages {
		n.sent = append(n.sent, proto.CloneOf(m))
		n.send(m.Responses)
	}
}

// receive returns a copy, since Step may change a message that will be delivered again.
// The application may have replaced the message's snapshot with a newer one.
func (n *network) receive(position uint64, snapshot *pb.Snapshot) *pb.Message {
	m := proto.CloneOf(n.sent[position])
	if snapshot.GetMetadata().GetIndex() > m.GetSnapshot().GetMetadata().GetIndex() {
		m.Snapshot = snapshot
	}
	return m
}

// inspect writes what the status after each call lacks: the configuration, and the part of the log that is not stored yet.
func (m *member) inspect(out *writer) {
	config := m.Status().Config
	out.confState((&tracker.ProgressTracker{Config: config}).ConfState())

	var ids []uint64
	m.WithProgress(func(id uint64, _ raft.ProgressType, _ tracker.Progress) { ids = append(ids, id) })
	writeList(out, ids, out.number)

	// A Ready would show these only later: not while the last one is being written.
	out.snapshot(*privateField[*pb.Snapshot](m.RawNode, "raft", "raftLog", "unstable", "snapshot"))
	writeList(out, *privateField[[]*pb.Entry](m.RawNode, "raft", "raftLog", "unstable", "entries"), out.entry)
}
