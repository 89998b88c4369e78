// Command etcdsim-raft makes the calls of "etcdsim check --raft" on the real go.etcd.io/raft/v3.
//
// It greets with one line. Then it reads batches from standard input, each with the calls of one run, and writes a batch of
// answers for each. A batch is a sequence of little-endian 32-bit integers, the first of which counts the others.
package main

import (
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"runtime/debug"
)

// src/run/check/core/comparison/protocol.ts has the same number.
const protocol = 1

// The first word of an answer.
const (
	returned = iota
	panicked
)

func main() {
	// A run leaves much garbage and little live data.
	debug.SetGCPercent(400)
	fmt.Println("etcdsim-raft", protocol, libraryVersion())
	batches := make(chan []byte)
	go readBatches(batches)
	out := &writer{}
	for batch := range batches {
		out.bytes = append(out.bytes[:0], 0, 0, 0, 0)
		answer(&reader{batch}, out)
		binary.LittleEndian.PutUint32(out.bytes, uint32(len(out.bytes)/4-1))
		if _, err := os.Stdout.Write(out.bytes); err != nil {
			os.Exit(1)
		}
	}
}

// readBatches ends the process when its input ends, even if the library is in an endless loop.
func readBatches(batches chan<- []byte) {
	for {
		var words uint32
		if binary.Read(os.Stdin, binary.LittleEndian, &words) != nil {
			os.Exit(0)
		}
		batch := make([]byte, 4*int(words))
		if _, err := io.ReadFull(os.Stdin, batch); err != nil {
			os.Exit(1)
		}
		batches <- batch
	}
}

// answer makes the calls of one run, up to the first that panics.
func answer(in *reader, out *writer) {
	start := len(out.bytes)
	defer func() {
		if reason := recover(); reason != nil {
			out.bytes = out.bytes[:start]
			out.number(panicked)
			out.text(fmt.Sprint(reason))
		}
	}()
	members := map[uint64]*member{}
	for len(in.bytes) > 0 {
		start = len(out.bytes)
		out.number(returned)
		call, id := in.number(), in.number()
		if call == newRawNode {
			members[id] = startMember(id, in)
		} else {
			members[id].perform(call, in, out)
		}
		out.status(members[id].RawNode)
	}
}

func libraryVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, module := range info.Deps {
			if module.Path != "go.etcd.io/raft/v3" {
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
