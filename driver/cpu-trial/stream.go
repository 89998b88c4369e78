package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	requestTimeout = 5 * time.Second
	leaseTTLSec    = 2 // clientv3 then renews once a second
	quietKey       = "quiet"
)

// A stream is many operations of one kind.
type stream struct {
	// Callers call put, txn, get, serializable-get, list, resume and renew-once again and again.
	// With watch and renew, each caller holds one watch or one lease, and the stream counts the events or the renewals.
	Operation      string
	To             string // leader, follower or all
	Callers        int
	RatePerSec     float64 // starts calls at even intervals, however many are in flight
	Connections    int     // how many clients the callers share; at least one
	Prefix         string
	Keys           int // for resume, the number of revisions by which each watch starts in the past
	ValueBytes     int
	PreviousValues bool

	clients       []*clientv3.Client
	value         string
	leases        []clientv3.LeaseID
	firstRevision int64

	isCounting  atomic.Bool
	count       atomic.Int64
	failures    atomic.Int64
	mutex       sync.Mutex
	latenciesMs []float64
}

type tally struct {
	Count    int64   `json:"count"`
	Failures int64   `json:"failures"`
	MedianMs float64 `json:"medianMs"` // a failed call counts with the time that it took
}

func (s *stream) key(n int) string { return fmt.Sprint(s.Prefix, "/", n%s.Keys) }

func (s *stream) client(n int) *clientv3.Client { return s.clients[n%len(s.clients)] }

// prepare connects the clients, and creates the keys, watches or leases that the operations need.
func (s *stream) prepare(ctx context.Context, c *cluster) error {
	targets := map[string][]*member{"leader": c.members[:1], "follower": c.members[1:2], "all": c.members}[s.To]
	isHeld := s.Operation == "watch" || s.Operation == "renew"
	for n := range max(s.Connections, 1) {
		endpoints := targets
		if isHeld {
			// A client's watches or renewals share one gRPC stream. Round robin spreads these streams evenly only on average.
			endpoints = targets[n%len(targets):][:1]
		}
		client, err := c.dial(endpoints...)
		if err != nil {
			return err
		}
		s.clients = append(s.clients, client)
	}
	s.value = strings.Repeat("x", s.ValueBytes)
	s.leases = make([]clientv3.LeaseID, s.Callers)

	switch s.Operation {
	case "watch":
		return forAll(s.Callers, func(n int) error { return s.watch(ctx, n) })
	case "renew":
		return forAll(s.Callers, func(n int) error { return s.keepAlive(ctx, n) })
	case "renew-once":
		return forAll(s.Callers, func(n int) error { return s.grant(ctx, n, 600) })
	case "resume":
		response, err := s.client(0).Put(ctx, quietKey, "")
		if err != nil {
			return err
		}
		s.firstRevision = response.Header.Revision
	}
	return forAll(s.Keys, func(n int) error {
		_, err := s.client(n).Put(ctx, s.key(n), s.value)
		return err
	})
}

// forAll calls do for each number below count, 50 at a time.
func forAll(count int, do func(n int) error) error {
	errs := make([]error, 50)
	var all sync.WaitGroup
	for first := range errs {
		all.Go(func() {
			for n := first; n < count && errs[first] == nil; n += len(errs) {
				errs[first] = do(n)
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

func (s *stream) watch(ctx context.Context, n int) error {
	options := []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithCreatedNotify()}
	if s.PreviousValues {
		options = append(options, clientv3.WithPrevKV())
	}
	responses := s.client(n).Watch(ctx, s.Prefix+"/", options...)
	created := <-responses
	go func() {
		for response := range responses {
			s.add(len(response.Events))
		}
	}()
	return created.Err()
}

func (s *stream) grant(ctx context.Context, n int, ttlSec int64) error {
	lease, err := s.client(n).Grant(ctx, ttlSec)
	if err == nil {
		s.leases[n] = lease.ID
	}
	return err
}

func (s *stream) keepAlive(ctx context.Context, n int) error {
	if err := s.grant(ctx, n, leaseTTLSec); err != nil {
		return err
	}
	responses, err := s.client(n).KeepAlive(ctx, s.leases[n])
	go func() {
		for range responses {
			s.add(1)
		}
	}()
	return err
}

func (s *stream) add(count int) {
	if s.isCounting.Load() {
		s.count.Add(int64(count))
	}
}

// run starts calls until the given time, and returns when they have ended.
func (s *stream) run(ctx context.Context, until time.Time) {
	var calls sync.WaitGroup
	defer calls.Wait()
	switch {
	case s.Operation == "watch" || s.Operation == "renew":
	case s.RatePerSec > 0:
		interval := time.Duration(float64(time.Second) / s.RatePerSec)
		for n, due := 0, time.Now(); due.Before(until); n, due = n+1, due.Add(interval) {
			time.Sleep(time.Until(due))
			calls.Go(func() { s.timedCall(ctx, n) })
		}
	default:
		for caller := range s.Callers {
			calls.Go(func() {
				for n := caller; time.Now().Before(until); n += s.Callers {
					s.timedCall(ctx, n)
				}
			})
		}
	}
}

func (s *stream) timedCall(ctx context.Context, n int) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	began := time.Now()
	if err := s.call(ctx, n); err != nil {
		s.failures.Add(1)
	} else {
		s.add(1)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.latenciesMs = append(s.latenciesMs, time.Since(began).Seconds()*1000)
}

func (s *stream) call(ctx context.Context, n int) (err error) {
	client := s.client(n)
	switch s.Operation {
	case "put":
		_, err = client.Put(ctx, s.key(n), s.value)
	case "txn":
		// As an API server's update: one comparison, and a read in case it fails.
		key := s.key(n)
		exists := clientv3.Compare(clientv3.ModRevision(key), ">", 0)
		_, err = client.Txn(ctx).If(exists).Then(clientv3.OpPut(key, s.value)).Else(clientv3.OpGet(key)).Commit()
	case "get":
		_, err = client.Get(ctx, s.key(n))
	case "serializable-get":
		_, err = client.Get(ctx, s.key(n), clientv3.WithSerializable())
	case "list":
		_, err = client.Get(ctx, s.Prefix+"/", clientv3.WithPrefix())
	case "resume":
		// The watched key has had one event, at the first revision. All later revisions belong to other keys.
		response := <-client.Watch(ctx, quietKey, clientv3.WithRev(s.firstRevision))
		err = errors.Join(response.Err(), ctx.Err())
	case "renew-once":
		_, err = client.KeepAliveOnce(ctx, s.leases[n%s.Callers])
	default:
		err = fmt.Errorf("unknown operation %q", s.Operation)
	}
	return err
}

func (s *stream) tally() tally {
	result := tally{Count: s.count.Load(), Failures: s.failures.Load()}
	if len(s.latenciesMs) > 0 {
		slices.Sort(s.latenciesMs)
		result.MedianMs = s.latenciesMs[len(s.latenciesMs)/2]
	}
	return result
}
