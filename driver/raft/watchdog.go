package main

import (
	"os"
	"sync/atomic"
	"time"
)

// src/tools/check/raft-program.ts knows this exit code.
const exitStuck = 124

const checksPerPatience = 10

// A watchdog ends the process if the library is in an endless loop. etcdsim cannot do that while it is blocked on an answer.
type watchdog struct {
	// edges counts the beginnings and the ends of work, so it is odd during work.
	edges atomic.Uint64
}

func startWatchdog(patience time.Duration) *watchdog {
	dog := &watchdog{}
	go func() {
		// Checks are counted instead of time, so that a process that was suspended is not taken for stuck.
		var seen uint64
		for stuck := 0; stuck < checksPerPatience; stuck++ {
			time.Sleep(patience / checksPerPatience)
			if edges := dog.edges.Load(); edges != seen || edges%2 == 0 {
				seen, stuck = edges, -1
			}
		}
		os.Exit(exitStuck)
	}()
	return dog
}

func (dog *watchdog) watch(work func()) {
	dog.edges.Add(1)
	work()
	dog.edges.Add(1)
}
