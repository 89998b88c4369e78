//go:build linux

package main

// This file records what clients do and see, and checks it against the cluster's own list of events.
// Every put writes a value of its own, and nothing else changes keys.

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	clientv3 "go.etcd.io/etcd/client/v3"

	"etcdsim-balancer/internal/etcdtest"
)

const prefix = "/" + secret + "/"

var (
	errRepeatedWrite   = errors.New("a write was applied twice")
	errNotLinearizable = errors.New("the history is not linearizable")
	errWrongEvents     = errors.New("a watch lost or repeated an event")
)

type operation struct {
	isPut      bool
	key, value string // for a get, the value that it returned
	failed     bool
	start, end int64
}

type event struct {
	revision int64
	value    string
}

type history struct {
	// clock orders the starts and ends of operations.
	clock atomic.Int64

	mu         sync.Mutex
	operations []operation
	watchers   []*watcher
}

func (h *history) put(ctx context.Context, client *clientv3.Client, key string) error {
	o := operation{isPut: true, key: prefix + key, start: h.clock.Add(1)}
	o.value = fmt.Sprint(secret, o.start)
	_, err := client.Put(ctx, o.key, o.value)
	return h.record(o, err)
}

func (h *history) get(ctx context.Context, client *clientv3.Client, key string) error {
	o := operation{key: prefix + key, start: h.clock.Add(1)}
	response, err := client.Get(ctx, o.key)
	if err == nil && len(response.Kvs) > 0 {
		o.value = string(response.Kvs[0].Value)
	}
	return h.record(o, err)
}

func (h *history) record(o operation, err error) error {
	o.failed, o.end = err != nil, h.clock.Add(1)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.operations = append(h.operations, o)
	return err
}

// keepCalling puts and gets a few keys until ctx ends, and counts the puts that succeed.
func (h *history) keepCalling(ctx context.Context, client *clientv3.Client, puts *atomic.Int64) {
	for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		key := fmt.Sprint(rand.IntN(3))
		callCtx, cancel := context.WithTimeout(ctx, 3*time.Second)
		if rand.IntN(2) == 0 {
			h.get(callCtx, client, key)
		} else if h.put(callCtx, client, key) == nil {
			puts.Add(1)
		}
		cancel()
	}
}

type watcher struct {
	mu     sync.Mutex
	events []event
}

// watch follows all keys from the first revision on, and returns once etcd has confirmed the watch.
func (h *history) watch(t *testing.T, client clientv3.Watcher) *watcher {
	w := &watcher{}
	h.watchers = append(h.watchers, w)
	responses := client.Watch(t.Context(), prefix, clientv3.WithPrefix(), clientv3.WithRev(1))
	go func() {
		for response := range responses {
			w.mu.Lock()
			for _, e := range response.Events {
				w.events = append(w.events, event{revision: e.Kv.ModRevision, value: string(e.Kv.Value)})
			}
			w.mu.Unlock()
		}
	}()
	return w
}

// eventsUpTo waits until the watcher has reached a revision.
func (w *watcher) eventsUpTo(t *testing.T, revision int64) (events []event) {
	t.Helper()
	eventually(t, fmt.Sprint("a watch reaches revision ", revision), func(context.Context) error {
		w.mu.Lock()
		defer w.mu.Unlock()
		last := slices.IndexFunc(w.events, func(e event) bool { return e.revision >= revision })
		if last < 0 {
			return fmt.Errorf("it has %d events", len(w.events))
		}
		events = slices.Clone(w.events[:last+1])
		return nil
	})
	return events
}

// check returns all that is wrong with the history. It asks a client without any policy or proxy what really happened.
func (h *history) check(t *testing.T, direct *clientv3.Client) error {
	t.Helper()
	var lastRevision int64
	eventually(t, "a last put succeeds", func(ctx context.Context) error {
		response, err := direct.Put(ctx, prefix+"last", fmt.Sprint("last", h.clock.Add(1)))
		if err == nil {
			lastRevision = response.Header.Revision
		}
		return err
	})
	truth := new(history).watch(t, direct).eventsUpTo(t, lastRevision)

	var problems []error
	applied := map[string]bool{}
	for _, e := range truth {
		if applied[e.value] {
			problems = append(problems, fmt.Errorf("%w: %v", errRepeatedWrite, e))
		}
		applied[e.value] = true
	}
	for i, w := range h.watchers {
		if events := w.eventsUpTo(t, lastRevision); !slices.Equal(events, truth) {
			problems = append(problems, fmt.Errorf("%w: watch %d has %d events of %d", errWrongEvents, i, len(events), len(truth)))
		}
	}
	if result := porcupine.CheckOperationsTimeout(registers, h.settled(applied), etcdtest.Patience); result != porcupine.Ok {
		problems = append(problems, fmt.Errorf("%w: %s", errNotLinearizable, result))
	}
	return errors.Join(problems...)
}

// settled returns the operations that took effect. A put that failed and was applied may have been so at any later time.
func (h *history) settled(applied map[string]bool) (operations []porcupine.Operation) {
	for _, o := range h.operations {
		if o.failed {
			if !o.isPut || !applied[o.value] {
				continue
			}
			o.end = math.MaxInt64
		}
		operations = append(operations, porcupine.Operation{Input: o, Call: o.start, Return: o.end})
	}
	return operations
}

// registers is the specification: a get returns the value of its key's latest put.
var registers = porcupine.Model{
	Partition: func(operations []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[string][]porcupine.Operation{}
		for _, o := range operations {
			key := o.Input.(operation).key
			byKey[key] = append(byKey[key], o)
		}
		return slices.Collect(maps.Values(byKey))
	},
	Init: func() any { return "" },
	Step: func(value, input, _ any) (bool, any) {
		o := input.(operation)
		return o.isPut || o.value == value, o.value
	},
}
