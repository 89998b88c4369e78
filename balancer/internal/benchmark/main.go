//go:build linux

// The benchmark measures what leader-proxy costs, beside a direct client and `etcd grpc-proxy`. Run it in the module's folder:
//
//	go run ./internal/benchmark
//
// It starts three members on loopback, without fsync, so that the path to etcd is a large part of each call. All three routes end
// at the leader: the direct client and grpc-proxy get no other endpoint. The routes take turns in each round, so that a change in
// the machine's load affects them alike.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"etcdsim-balancer/internal/etcdtest"
)

const (
	manyCallers = 32
	// clients is about the number that kube-apiserver has. Each holds a watch.
	clients    = 60
	valueBytes = 256
)

var (
	rounds   = flag.Int("rounds", 7, "number of rounds")
	window   = flag.Duration("window", 2*time.Second, "duration of each measurement in a round")
	baseline = flag.String("baseline", "", "path of another build of leader-proxy, to measure as a further route")
)

// A route is one way to the leader, with a sample from each round.
type route struct {
	name     string
	endpoint string
	proxy    *etcdtest.Process // nil for the direct client
	clients  []*clientv3.Client

	latencyMs, putsPerSec, cpuUs []float64
}

func main() {
	flag.Parse()
	if *rounds < 1 || *window < 100*time.Millisecond {
		fmt.Fprintln(os.Stderr, "error: expected -rounds of at least 1, and a -window of at least 100ms")
		os.Exit(2)
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	folder, err := os.MkdirTemp("", "benchmark")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	program := filepath.Join(folder, "leader-proxy")
	if output, err := exec.Command("go", "build", "-o", program, "etcdsim-balancer/cmd/leader-proxy").CombinedOutput(); err != nil {
		return fmt.Errorf("building leader-proxy: %w\n%s", err, output)
	}
	cluster, err := etcdtest.Start(etcdtest.Options{Members: 3, WithoutRelays: true})
	if err != nil {
		return err
	}
	defer cluster.Stop()
	leader, _, err := cluster.Leader(nil)
	if err != nil {
		return err
	}
	before, err := leader.Status()
	if err != nil {
		return err
	}

	routes, err := startRoutes(program, cluster, leader)
	if err != nil {
		return err
	}
	for _, r := range routes {
		defer r.stop()
		if err := r.connect(); err != nil {
			return r.explain(err)
		}
	}
	for round := range *rounds {
		for i := range routes {
			r := routes[(round+i)%len(routes)]
			if err := r.measure(); err != nil {
				return r.explain(err)
			}
		}
	}
	if after, err := leader.Status(); err != nil || after.RaftTerm != before.RaftTerm {
		return errors.New("the leader has changed, so the routes cannot be compared; is the machine busy?")
	}
	fmt.Printf("etcd %s, %s, %d cores; median (range) of %d rounds of %v\n\n", before.Version, runtime.Version(), runtime.NumCPU(), *rounds, *window)
	return printTable(routes)
}

func startRoutes(program string, cluster *etcdtest.Cluster, leader *etcdtest.Member) ([]*route, error) {
	folder := filepath.Dir(program)
	socket := filepath.Join(folder, "etcd.sock")
	etcd, _ := etcdtest.Program() // The cluster runs, so it exists.
	address, err := etcdtest.FreeAddress()
	if err != nil {
		return nil, err
	}
	ours, ourErr := startProxy(program, socket, cluster)
	theirs, theirErr := etcdtest.StartProcess(exec.Command(etcd, "grpc-proxy", "start",
		"--listen-addr", address, "--advertise-client-url", address, "--endpoints", leader.Address(), "--data-dir", folder))
	routes := []*route{
		{name: "direct", endpoint: leader.URL},
		{name: "leader-proxy", endpoint: "unix://" + socket, proxy: ours},
		{name: "etcd grpc-proxy", endpoint: "http://" + address, proxy: theirs},
	}
	if *baseline == "" {
		return routes, errors.Join(ourErr, theirErr)
	}
	socket = filepath.Join(folder, "baseline.sock")
	other, otherErr := startProxy(*baseline, socket, cluster)
	return append(routes, &route{name: "baseline", endpoint: "unix://" + socket, proxy: other}), errors.Join(ourErr, theirErr, otherErr)
}

func startProxy(program, socket string, cluster *etcdtest.Cluster) (*etcdtest.Process, error) {
	return etcdtest.StartProcess(exec.Command(program, "--listen", socket, "--endpoints", strings.Join(cluster.URLs(), ",")))
}

// connect opens the clients and their watches, and warms up.
func (r *route) connect() error {
	for i := range clients {
		client, err := etcdtest.Dial([]string{r.endpoint})
		if err != nil {
			return err
		}
		r.clients = append(r.clients, client)
		if err := put(client, "/first"); err != nil {
			return err
		}
		client.Watch(client.Ctx(), fmt.Sprint("/watched/", i))
	}
	_, err := r.putFor(*window/2, manyCallers)
	return err
}

// explain adds the route's name to an error, and what its proxy has printed.
func (r *route) explain(err error) error {
	if r.proxy == nil {
		return fmt.Errorf("%s: %w", r.name, err)
	}
	return fmt.Errorf("%s: %w; it printed:\n%s", r.name, err, r.proxy.Output())
}

func (r *route) stop() {
	for _, client := range r.clients {
		client.Close()
	}
	if r.proxy != nil {
		r.proxy.Kill()
	}
}

// measure adds one round's samples.
func (r *route) measure() error {
	latenciesMs, err := r.putFor(*window, 1)
	if err != nil {
		return err
	}
	r.latencyMs = append(r.latencyMs, median(latenciesMs))

	cpuBefore, beforeErr := cpuTime(r.proxy)
	start := time.Now()
	puts, putErr := r.putFor(*window, manyCallers)
	r.putsPerSec = append(r.putsPerSec, float64(len(puts))/time.Since(start).Seconds())
	cpuAfter, afterErr := cpuTime(r.proxy)
	r.cpuUs = append(r.cpuUs, float64((cpuAfter-cpuBefore).Microseconds())/float64(len(puts)))
	return errors.Join(beforeErr, putErr, afterErr)
}

// putFor lets each caller make one put after another, with a client and a key of its own. It returns the latency of each put.
func (r *route) putFor(duration time.Duration, callers int) (latenciesMs []float64, err error) {
	end := time.Now().Add(duration)
	samples, failures := make([][]float64, callers), make([]error, callers)
	var running sync.WaitGroup
	for i := range callers {
		running.Go(func() {
			for failures[i] == nil && (len(samples[i]) == 0 || time.Now().Before(end)) {
				start := time.Now()
				failures[i] = put(r.clients[i], fmt.Sprint("/key/", i))
				samples[i] = append(samples[i], time.Since(start).Seconds()*1000)
			}
		})
	}
	running.Wait()
	return slices.Concat(samples...), errors.Join(failures...)
}

var value = strings.Repeat("v", valueBytes)

func put(client *clientv3.Client, key string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	_, err := client.Put(ctx, key, value)
	return err
}

// cpuTime returns a process's user and system time, or 0 for nil.
func cpuTime(process *etcdtest.Process) (time.Duration, error) {
	if process == nil {
		return 0, nil
	}
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", process.PID()))
	if err != nil {
		return 0, err
	}
	// After the program's name, utime and stime are the 12th and 13th field. Their unit is 10 ms.
	_, afterName, _ := strings.Cut(string(stat), ") ")
	fields := strings.Fields(afterName)
	user, userErr := strconv.Atoi(fields[11])
	system, systemErr := strconv.Atoi(fields[12])
	return time.Duration(user+system) * 10 * time.Millisecond, errors.Join(userErr, systemErr)
}

// peakResidentMB returns the most resident memory that a process has had.
func peakResidentMB(process *etcdtest.Process) (float64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", process.PID()))
	match := regexp.MustCompile(`VmHWM:\s*(\d+) kB`).FindSubmatch(status)
	if match == nil {
		return 0, errors.Join(errors.New("the kernel reports no peak of resident memory"), err)
	}
	kibibytes, err := strconv.ParseFloat(string(match[1]), 64)
	return kibibytes * 1024 / 1e6, err
}

func printTable(routes []*route) error {
	fmt.Printf("| route | median latency of a put, 1 caller (ms) | puts per second, %d callers | proxy's CPU time per put (µs) | proxy's peak resident memory, %d clients (MB) |\n", manyCallers, clients)
	fmt.Println("|---|---|---|---|---|")
	for _, r := range routes {
		cpu, memory := "-", "-"
		if r.proxy != nil {
			megabytes, err := peakResidentMB(r.proxy)
			if err != nil {
				return err
			}
			cpu, memory = summary(r.cpuUs, 0), fmt.Sprintf("%.0f", megabytes)
		}
		fmt.Printf("| %s | %s | %s | %s | %s |\n", r.name, summary(r.latencyMs, 2), summary(r.putsPerSec, 0), cpu, memory)
	}
	return nil
}

func summary(samples []float64, decimals int) string {
	return fmt.Sprintf("%.*f (%.*f to %.*f)", decimals, median(samples), decimals, slices.Min(samples), decimals, slices.Max(samples))
}

func median(samples []float64) float64 {
	sorted := slices.Sorted(slices.Values(samples))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
