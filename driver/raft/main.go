// Command etcdsim-raft makes the calls of "etcdsim check --raft" on the real go.etcd.io/raft/v3.
//
// It greets with one line. Then it reads batches of calls from standard input, and writes a batch of answers for each. A batch is
// a sequence of little-endian 32-bit integers, the first of which counts the others.
//
// For a comparison, one batch has all the calls that a run has made to etcdsim's port of the library. With --safety-only the
// library drives the run: each call depends on the answers so far, and comes in a batch of its own (see driving.go).
package main

import (
	"bufio"
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"time"
)

// src/search/core/comparison/protocol.ts has the same number.
const protocol = 2

// optIns ends the greeting. It asks for the tests that a program gets only on request: see driver/raft/README.md.
const optIns = `{"has": ["EmptyLog", "StableLeader"]}`

const libraryPath = "go.etcd.io/raft/v3"

// The first word of an answer.
const (
	returned = iota
	panicked
)

func main() {
	patience := flag.Duration("patience", 20*time.Second, "how long one batch may take")
	flag.Parse()
	// A run leaves much garbage and little live data.
	debug.SetGCPercent(400)

	// What a changed library prints must not get between the answers.
	answers := os.Stdout
	os.Stdout = os.Stderr
	fmt.Fprintln(answers, "etcdsim-raft", protocol, libraryVersion(), optIns)

	dog := startWatchdog(*patience)
	calls := bufio.NewReader(os.Stdin)
	cluster := &cluster{members: map[uint64]*member{}}
	out := &writer{}
	for {
		batch, err := readBatch(calls)
		if err != nil {
			return
		}
		out.bytes = append(out.bytes[:0], 0, 0, 0, 0)
		dog.watch(func() { cluster.answer(&reader{batch}, out) })
		binary.LittleEndian.PutUint32(out.bytes, uint32(len(out.bytes)/4-1))
		if _, err := answers.Write(out.bytes); err != nil {
			os.Exit(1)
		}
	}
}

func readBatch(calls io.Reader) ([]byte, error) {
	var words uint32
	if err := binary.Read(calls, binary.LittleEndian, &words); err != nil {
		return nil, err
	}
	batch := make([]byte, 4*int(words))
	_, err := io.ReadFull(calls, batch)
	return batch, err
}

// A cluster is the state of the current run, which outlives a batch.
type cluster struct {
	members map[uint64]*member
	// network is nil unless the library drives the run.
	network *network
}

// answer makes the calls of one batch, up to the first that panics.
func (c *cluster) answer(in *reader, out *writer) {
	start := len(out.bytes)
	defer func() {
		if reason := recover(); reason != nil {
			out.bytes = out.bytes[:start]
			out.number(panicked)
			out.text(panicText(reason))
		}
	}()
	for len(in.bytes) > 0 {
		start = len(out.bytes)
		out.number(returned)
		switch call, id := in.number(), in.number(); call {
		case startRun:
			c.network = &network{}
		case inspect:
			c.members[id].inspect(out)
		case newRawNode:
			c.members[id] = startMember(id, in, c.network)
			out.status(c.members[id].RawNode)
		default:
			c.members[id].perform(call, in, out)
			out.status(c.members[id].RawNode)
		}
	}
}

// panicText adds the library's function to a runtime error, whose own text does not tell where it happened.
// It must be called while the panic is being recovered.
func panicText(reason any) string {
	if _, ok := reason.(runtime.Error); ok {
		callers := make([]uintptr, 32)
		frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
		for frame, more := frames.Next(); more; frame, more = frames.Next() {
			if name, ok := strings.CutPrefix(frame.Function, libraryPath); ok {
				return fmt.Sprintf("%v, in raft%s", reason, name)
			}
		}
	}
	return fmt.Sprint(reason)
}

func libraryVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, module := range info.Deps {
			if module.Path != libraryPath {
				continue
			}
			if module.Replace != nil {
				return "at " + module.Replace.Path
			}
			return module.Version
		}
	}
	return "of unknown version"
}
