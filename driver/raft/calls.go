package main

import (
	"io"
	"log"
	"reflect"
	"strings"

	"go.etcd.io/raft/v3"
)

// The calls, in the order of CALLS in protocol.ts.
const (
	newRawNode = iota
	store
	compact
	tick
	campaign
	propose
	proposeConfChange
	applyConfChange
	step
	ready
	advance
	readIndex
	transferLeader
	forgetLeader
	reportUnreachable
	reportSnapshot
	deliver
	startRun
	inspect
)

type member struct {
	*raft.RawNode
	storage   *raft.MemoryStorage
	lastReady raft.Ready
	timeout   *int
	network   *network
}

func startMember(id uint64, in *reader, network *network) *member {
	m := &member{storage: raft.NewMemoryStorage(), network: network}
	m.store(in)
	node, err := raft.NewRawNode(&raft.Config{
		ID:                          id,
		Storage:                     m.storage,
		Logger:                      quiet{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}},
		ElectionTick:                int(in.number()),
		HeartbeatTick:               int(in.number()),
		Applied:                     in.number(),
		AsyncStorageWrites:          in.flag(),
		MaxSizePerMsg:               in.number(),
		MaxCommittedSizePerReady:    in.number(),
		MaxUncommittedEntriesSize:   in.number(),
		MaxInflightMsgs:             int(in.number()),
		MaxInflightBytes:            in.number(),
		CheckQuorum:                 in.flag(),
		PreVote:                     in.flag(),
		ReadOnlyOption:              raft.ReadOnlyOption(in.number()),
		DisableProposalForwarding:   in.flag(),
		DisableConfChangeValidation: in.flag(),
		StepDownOnRemoval:           in.flag(),
	})
	must(err)
	// The library draws this timeout from crypto/rand, so each tick overwrites it.
	m.RawNode, m.timeout = node, privateField[int](node, "raft", "randomizedElectionTimeout")
	return m
}

// privateField finds a field that the library does not export, by the names that lead to it from a node.
func privateField[T any](node *raft.RawNode, path ...string) *T {
	field := reflect.ValueOf(node)
	for _, name := range path {
		if field = reflect.Indirect(field).FieldByName(name); !field.IsValid() {
			log.Fatalf("the library has no field %s: adapt the call of privateField", strings.Join(path, "."))
		}
	}
	if want := reflect.TypeFor[T](); field.Type() != want {
		log.Fatalf("the library's field %s is no %v: adapt the call of privateField", strings.Join(path, "."), want)
	}
	return (*T)(field.Addr().UnsafePointer())
}

func (m *member) perform(call uint64, in *reader, out *writer) {
	switch call {
	case store:
		m.store(in)
	case compact:
		index := in.number()
		_, err := m.storage.CreateSnapshot(index, in.confState(), nil)
		must(err)
		must(m.storage.Compact(index))
	case tick:
		*m.timeout = int(in.number())
		m.Tick()
	case campaign:
		must(m.Campaign())
	case propose:
		out.error(m.Propose(in.opaque()))
	case proposeConfChange:
		out.error(m.ProposeConfChange(in.confChange()))
	case applyConfChange:
		out.confState(m.ApplyConfChange(in.confChange()))
	case step:
		out.error(m.Step(in.message()))
	case ready:
		m.lastReady = m.Ready()
		out.ready(m.lastReady)
		if m.network != nil {
			m.network.send(m.lastReady.Messages)
		}
	case advance:
		m.Advance(m.lastReady)
	case readIndex:
		m.ReadIndex(in.opaque())
	case transferLeader:
		m.TransferLeader(in.number())
	case forgetLeader:
		must(m.ForgetLeader())
	case reportUnreachable:
		m.ReportUnreachable(in.number())
	case reportSnapshot:
		id, outcome := in.number(), raft.SnapshotFinish
		if in.flag() {
			outcome = raft.SnapshotFailure
		}
		m.ReportSnapshot(id, outcome)
	case deliver:
		out.error(m.Step(m.network.receive(in.number(), in.snapshot())))
	default:
		log.Fatalf("unknown call %d", call)
	}
}

func (m *member) store(in *reader) {
	if snapshot := in.snapshot(); snapshot != nil {
		must(m.storage.ApplySnapshot(snapshot))
	}
	if state := in.hardState(); state != nil {
		must(m.storage.SetHardState(state))
	}
	must(m.storage.Append(readList(in, in.entry)))
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// quiet does not even format the frequent kinds of lines.
type quiet struct{ *raft.DefaultLogger }

func (quiet) Infof(string, ...any)    {}
func (quiet) Warningf(string, ...any) {}
