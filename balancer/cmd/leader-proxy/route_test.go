//go:build linux

package main

// A route is one way from a program to etcd in the table of faults (table_test.go): directly with round robin, or through one build
// of the proxy. This file has that program's clients, and counts what happens to their calls and watches.

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"etcdsim-balancer/internal/etcdtest"
)

const (
	// A route has several clients, as kube-apiserver has one for each resource. Together they make 20 calls per second.
	routeClients = 6
	callInterval = 50 * time.Millisecond
	callDeadline = 5 * time.Second
	slowCall     = 500 * time.Millisecond

	// presentKey exists in the right cluster, so a read that misses it has failed.
	presentKey = "/present/" + secret
	watchedKey = "/watched/" + secret
	// Each put has a new key with this prefix, so a key's version tells whether the put was repeated.
	putPrefix = "/put/" + secret
)

type route struct {
	build
	// paths are the route's own, one for each endpoint. A load balancer's path has the key nil.
	paths   map[*etcdtest.Member]*etcdtest.Path
	proxy   *runningProxy // nil for the direct route
	clients []*clientv3.Client
	watches []*countingWatch

	calls, failed, slow atomic.Int64
}

// urls returns the endpoints for the route's direct clients or its proxy.
func (r *route) urls() (urls []string) {
	for _, path := range r.paths {
		urls = append(urls, path.URL)
	}
	slices.Sort(urls)
	return urls
}

// keepCalling alternates puts and gets until ctx ends, without waiting for earlier calls. It returns when all calls have ended.
func (r *route) keepCalling(ctx context.Context) {
	var inFlight sync.WaitGroup
	defer inFlight.Wait()
	ticks := time.Tick(callInterval)
	for i := 0; ctx.Err() == nil; i++ {
		op := clientv3.OpGet(presentKey)
		if i%2 == 0 {
			op = clientv3.OpPut(fmt.Sprint(putPrefix, r.name, "/", i), secret)
		}
		inFlight.Go(func() { r.call(r.clients[i/2%routeClients], op) })
		<-ticks
	}
}

func (r *route) call(client *clientv3.Client, op clientv3.Op) {
	ctx, cancel := context.WithTimeout(context.Background(), callDeadline)
	defer cancel()
	start := time.Now()
	response, err := client.Do(ctx, op)
	r.calls.Add(1)
	if err != nil || op.IsGet() && response.Get().Count == 0 {
		r.failed.Add(1)
	} else if time.Since(start) > slowCall {
		r.slow.Add(1)
	}
}

// A countingWatch follows the versions of watchedKey.
type countingWatch struct {
	isCreated atomic.Bool
	// version stops rising for good if an event is skipped or repeated.
	version atomic.Int64
}

// addWatch opens a watch with a stream of its own, and does not wait for it.
func (r *route) addWatch(ctx context.Context, client *clientv3.Client) {
	w := &countingWatch{}
	r.watches = append(r.watches, w)
	go func() {
		for response := range clientv3.NewWatcher(client).Watch(ctx, watchedKey, clientv3.WithCreatedNotify()) {
			w.isCreated.Store(true)
			for _, event := range response.Events {
				if !w.version.CompareAndSwap(event.Kv.Version-1, event.Kv.Version) {
					return
				}
			}
		}
	}()
}

// watchesBehind counts the watches that have not delivered all events up to a version, because they are frozen or have ended.
func (r *route) watchesBehind(version int64) (count int) {
	for _, w := range r.watches {
		if !w.isCreated.Load() || w.version.Load() < version {
			count++
		}
	}
	return count
}

// sumOf adds up the samples of a metric whose name and labels contain all the given parts.
func sumOf(samples map[string]float64, parts ...string) (sum float64) {
	for name, value := range samples {
		if !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(name, part) }) {
			sum += value
		}
	}
	return sum
}
