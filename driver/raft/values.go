package main

import (
	"encoding/binary"
	"math"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"
)

// A reader and a writer translate Raft's values as protocol.ts does. A flag precedes an optional value, and a length a list.
type (
	reader struct{ bytes []byte }
	writer struct{ bytes []byte }
)

// number extends the sign, which turns -1 and -2 into the ids of the storage threads.
func (r *reader) number() uint64 {
	word := int32(binary.LittleEndian.Uint32(r.bytes))
	r.bytes = r.bytes[4:]
	return uint64(word)
}

func (w *writer) number(n uint64) { w.bytes = binary.LittleEndian.AppendUint32(w.bytes, uint32(n)) }

func (w *writer) numbers(all ...uint64) {
	for _, n := range all {
		w.number(n)
	}
}

func (r *reader) flag() bool { return r.number() == 1 }

func (w *writer) flag(isSet bool) bool {
	if isSet {
		w.number(1)
	} else {
		w.number(0)
	}
	return isSet
}

func readList[T any](r *reader, read func() T) (list []T) {
	for range r.number() {
		list = append(list, read())
	}
	return list
}

func writeList[T any](w *writer, list []T, write func(T)) {
	w.number(uint64(len(list)))
	for _, each := range list {
		write(each)
	}
}

func (w *writer) text(text string) { writeList(w, []rune(text), func(r rune) { w.number(uint64(r)) }) }

func (w *writer) error(err error) {
	if w.flag(err != nil) {
		w.text(err.Error())
	}
}

// Proposals and contexts are numbers of 8 bytes, except for the context of a leadership transfer.
const (
	transferContext = "CampaignTransfer"
	transferNumber  = math.MaxUint64
	unknownNumber   = math.MaxUint64 - 1
)

func (r *reader) opaque() []byte {
	if !r.flag() {
		return nil
	}
	if n := r.number(); n != transferNumber {
		return binary.LittleEndian.AppendUint64(nil, n)
	}
	return []byte(transferContext)
}

func (w *writer) opaque(data []byte) {
	if !w.flag(len(data) > 0) {
		return
	}
	switch {
	case len(data) == 8:
		w.number(binary.LittleEndian.Uint64(data))
	case string(data) == transferContext:
		w.number(transferNumber)
	default:
		w.number(unknownNumber)
	}
}

func (r *reader) confChange() *pb.ConfChangeV2 {
	return &pb.ConfChangeV2{
		Transition: pb.ConfChangeTransition(r.number()).Enum(),
		Changes: readList(r, func() *pb.ConfChangeSingle {
			return &pb.ConfChangeSingle{Type: pb.ConfChangeType(r.number()).Enum(), NodeId: new(r.number())}
		}),
	}
}

func (w *writer) confChange(change *pb.ConfChangeV2) {
	w.number(uint64(change.GetTransition()))
	writeList(w, change.Changes, func(c *pb.ConfChangeSingle) { w.numbers(uint64(c.GetType()), c.GetNodeId()) })
}

// entry sets only the fields that the library would set, since their presence counts towards size limits.
func (r *reader) entry() *pb.Entry {
	e := &pb.Entry{Term: new(r.number()), Index: new(r.number())}
	kind, isRefusedChange, size := pb.EntryType(r.number()), r.flag(), r.number()
	if kind != pb.EntryNormal || isRefusedChange {
		e.Type = kind.Enum()
	}
	e.Data = r.opaque()
	if r.flag() {
		data, err := proto.Marshal(r.confChange())
		must(err)
		if size > 0 {
			e.Data = data
		}
	}
	return e
}

func (w *writer) entry(e *pb.Entry) {
	isNormal := e.GetType() == pb.EntryNormal
	w.numbers(e.GetTerm(), e.GetIndex(), uint64(e.GetType()))
	w.flag(isNormal && e.Type != nil)
	w.number(uint64(len(e.Data)))
	if isNormal {
		w.opaque(e.Data)
	} else {
		w.opaque(nil)
	}
	if w.flag(!isNormal) {
		change := &pb.ConfChangeV2{}
		must(proto.Unmarshal(e.Data, change))
		w.confChange(change)
	}
}

func (r *reader) confState() *pb.ConfState {
	ids := func() []uint64 { return readList(r, r.number) }
	return &pb.ConfState{Voters: ids(), Learners: ids(), VotersOutgoing: ids(), LearnersNext: ids(), AutoLeave: new(r.flag())}
}

func (w *writer) confState(c *pb.ConfState) {
	for _, ids := range [][]uint64{c.Voters, c.Learners, c.VotersOutgoing, c.LearnersNext} {
		writeList(w, ids, w.number)
	}
	w.flag(c.GetAutoLeave())
}

func (r *reader) snapshot() *pb.Snapshot {
	if !r.flag() {
		return nil
	}
	return &pb.Snapshot{Metadata: &pb.SnapshotMetadata{Index: new(r.number()), Term: new(r.number()), ConfState: r.confState()}}
}

func (w *writer) snapshot(s *pb.Snapshot) {
	if w.flag(!raft.IsEmptySnap(s)) {
		w.numbers(s.Metadata.GetIndex(), s.Metadata.GetTerm())
		w.confState(s.Metadata.ConfState)
	}
}

func (r *reader) hardState() *pb.HardState {
	if !r.flag() {
		return nil
	}
	return &pb.HardState{Term: new(r.number()), Vote: new(r.number()), Commit: new(r.number())}
}

// isRead tells whether the library keeps the message's context in an entry.
func isRead(m *pb.Message) bool {
	return m.GetType() == pb.MsgReadIndex || m.GetType() == pb.MsgReadIndexResp
}

func (r *reader) message() *pb.Message {
	m := &pb.Message{
		Type:       pb.MessageType(r.number()).Enum(),
		From:       new(r.number()),
		To:         new(r.number()),
		Term:       new(r.number()),
		LogTerm:    new(r.number()),
		Index:      new(r.number()),
		Entries:    readList(r, r.entry),
		Commit:     new(r.number()),
		Vote:       new(r.number()),
		Snapshot:   r.snapshot(),
		Reject:     new(r.flag()),
		RejectHint: new(r.number()),
		Context:    r.opaque(),
		Responses:  readList(r, r.message),
	}
	if isRead(m) {
		m.Entries, m.Context = []*pb.Entry{{Data: m.Context}}, nil
	}
	return m
}

func (w *writer) message(m *pb.Message) {
	entries, context := m.Entries, m.Context
	if isRead(m) && len(entries) > 0 {
		entries, context = entries[1:], entries[0].Data
	}
	w.numbers(uint64(m.GetType()), m.GetFrom(), m.GetTo(), m.GetTerm(), m.GetLogTerm(), m.GetIndex())
	writeList(w, entries, w.entry)
	w.numbers(m.GetCommit(), m.GetVote())
	w.snapshot(m.Snapshot)
	w.flag(m.GetReject())
	w.number(m.GetRejectHint())
	w.opaque(context)
	writeList(w, m.Responses, w.message)
}

func (w *writer) ready(r raft.Ready) {
	if w.flag(r.SoftState != nil) {
		w.numbers(r.Lead, uint64(r.RaftState))
	}
	if w.flag(!raft.IsEmptyHardState(r.HardState)) {
		w.numbers(r.GetTerm(), r.GetVote(), r.GetCommit())
	}
	writeList(w, r.ReadStates, func(read raft.ReadState) {
		w.number(read.Index)
		w.opaque(read.RequestCtx)
	})
	writeList(w, r.Entries, w.entry)
	w.snapshot(r.Snapshot)
	writeList(w, r.CommittedEntries, w.entry)
	writeList(w, r.Messages, w.message)
	w.flag(r.MustSync)
}

func (w *writer) status(node *raft.RawNode) {
	s := node.BasicStatus()
	w.numbers(s.GetTerm(), s.GetVote(), s.GetCommit(), s.Lead, uint64(s.RaftState), s.Applied, s.LeadTransferee)
	peers := make([]tracker.Progress, 0, 8)
	if s.RaftState == raft.StateLeader {
		node.WithProgress(func(_ uint64, _ raft.ProgressType, p tracker.Progress) { peers = append(peers, p) })
	}
	writeList(w, peers, func(p tracker.Progress) {
		w.numbers(uint64(p.State), p.Match, p.Next, p.PendingSnapshot)
		w.flag(p.RecentActive)
		w.flag(p.MsgAppFlowPaused)
		w.flag(p.IsLearner)
	})
	w.flag(node.HasReady())
}
