// The program cpu-trial measures the CPU time that real etcd spends on a load. It reads one trial from stdin as JSON, starts three
// members on loopback, runs the trial's streams of operations against them, and prints the outcome as JSON:
//
//	echo '{"lengthMs": 1000, "streams": [{"operation": "put", "to": "leader", "callers": 50, "keys": 100, "valueBytes": 256}]}' |
//		go run ./cpu-trial PATH/TO/etcd
//
// It needs Linux. A trial with a CPU quota also needs root and the cpu controller of cgroup v1.
// The scripts in scripts/costs/ write the trials, and evaluate the outcomes.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

// The streams run for this long before the measurement begins.
const warmUp = 200 * time.Millisecond

type trial struct {
	TLS      bool    // whether clients connect with TLS
	Cores    float64 // the CPU quota of each member; 0 means none
	DelayMs  float64 // between members, one way; this program's relays add it
	LengthMs int
	Streams  []*stream
	Record   *recording // begins with the measurement
}

type outcome struct {
	Version string  `json:"version"`
	Seconds float64 `json:"seconds"`
	usage           // of the leader, of the follower that streams can address, of the other follower, and of the client
	Streams []tally `json:"streams"`
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: cpu-trial PATH/TO/etcd < trial.json")
	}
	var t trial
	if err := json.NewDecoder(os.Stdin).Decode(&t); err != nil {
		log.Fatalf("reading the trial: %v", err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	result, err := run(ctx, os.Args[1], t)
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(result)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, etcd string, t trial) (*outcome, error) {
	members, err := startCluster(ctx, etcd, t)
	defer members.stop()
	if err != nil {
		return nil, fmt.Errorf("starting etcd: %w", err)
	}
	for _, s := range t.Streams {
		if err := s.prepare(ctx, members); err != nil {
			return nil, fmt.Errorf("preparing the stream of %s: %w", s.Operation, err)
		}
	}
	if err := members.limitCPU(t.Cores); err != nil {
		return nil, fmt.Errorf("setting the CPU quota: %w", err)
	}
	members.delay.Store(int64(t.DelayMs * float64(time.Millisecond)))

	// Streams count what ends between two readings of the CPU time.
	length := time.Duration(t.LengthMs) * time.Millisecond
	var running sync.WaitGroup
	for _, s := range t.Streams {
		running.Go(func() { s.run(ctx, time.Now().Add(warmUp+length)) })
	}
	time.Sleep(warmUp)
	var recordingErr error
	if t.Record != nil {
		running.Go(func() { recordingErr = t.Record.save(ctx, members.members[0]) })
	}
	began, before := time.Now(), members.usage()
	countAll(t.Streams, true)
	time.Sleep(length)
	result := outcome{Version: members.version, Seconds: time.Since(began).Seconds(), usage: members.usage()}
	countAll(t.Streams, false)
	running.Wait()

	result.subtract(before)
	for _, s := range t.Streams {
		result.Streams = append(result.Streams, s.tally())
	}
	return &result, errors.Join(ctx.Err(), recordingErr, members.checkTerm(ctx))
}

func countAll(streams []*stream, isCounting bool) {
	for _, s := range streams {
		s.isCounting.Store(isCounting)
	}
}
