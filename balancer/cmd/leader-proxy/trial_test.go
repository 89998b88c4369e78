//go:build linux

package main

// A trial is one run of one row of the table of faults (table_test.go). All routes (route_test.go) use the same real cluster at the
// same time, so the fault and the machine's load affect them alike.

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"etcdsim-balancer/internal/etcdtest"
)

type trial struct {
	*testing.T
	row     faultRow
	members []*etcdtest.Member
	// leader and follower have those roles before the fault.
	leader, follower *etcdtest.Member
	// endpoints are the members that the routes know.
	endpoints []*etcdtest.Member
	// admin is the test's own client. It reaches a member that the fault spares, and uses no route's path.
	admin *clientv3.Client
	// routes begins with the direct route, and ends with the tested build.
	routes []*route
	tested *route

	clientTLS  *tls.Config
	proxyFlags []string
}

// runTrial reports the row's cells by column, and then checks the last of the builds.
func runTrial(t *testing.T, row faultRow, builds []build, report func(cells map[string]string)) {
	tr := &trial{T: t, row: row}
	tr.startCluster()
	tr.step(row.beforeProxies)
	for _, b := range builds {
		tr.tested = tr.startRoute(b)
		tr.routes = append(tr.routes, tr.tested)
	}
	time.Sleep(2 * time.Second) // The proxies find the leader.
	tr.step(row.beforeClients)
	tr.put(presentKey, secret)
	tr.openWatches()
	tr.step(row.beforeCalls)

	tr.callDuringFault()
	version := tr.put(watchedKey, secret)
	time.Sleep(2 * time.Second)
	cells := map[string]string{callsColumn: fmt.Sprint(tr.tested.calls.Load())}
	for _, r := range tr.routes {
		cells[r.name] = fmt.Sprintf("%d / %d / %d", r.failed.Load(), r.slow.Load(), r.watchesBehind(version))
	}
	report(cells)
	tr.checkOutcome(version)
	tr.step(row.check)
}

func (tr *trial) step(optional func(*trial)) {
	if optional != nil {
		optional(tr)
	}
}

func (tr *trial) startCluster() {
	// The long timeout keeps a busy machine from causing elections.
	flags := append([]string{"--election-timeout", "3000", "--heartbeat-interval", "300", "--pre-vote"}, tr.row.etcdFlags...)
	if tr.row.hasTLS {
		flags = append(flags, tr.setUpTLS()...)
	}
	tr.members = etcdtest.NewCluster(tr.T, etcdtest.Options{Members: 3, TLS: tr.row.hasTLS, Flags: flags}).Members
	tr.endpoints = tr.members
	tr.findLeader()
}

// setUpTLS makes the certificates for mutual TLS, and returns etcd's flags.
func (tr *trial) setUpTLS() []string {
	authority := issue(tr.T, nil)
	files := newTLSFolder(tr.T).trust(authority)
	files.identify(issue(tr.T, authority))
	pair, err := tls.LoadX509KeyPair(files.cert, files.key)
	must(tr.T, err)
	tr.clientTLS = &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: x509.NewCertPool()}
	tr.clientTLS.RootCAs.AddCert(authority.certificate)
	tr.proxyFlags = []string{"--cacert", files.ca, "--cert", files.cert, "--key", files.key}
	return []string{"--client-cert-auth", "--trusted-ca-file", files.ca, "--cert-file", files.cert, "--key-file", files.key}
}

// findLeader waits for an election, and gives the three members their roles: the leader, a follower, and the member for admin.
func (tr *trial) findLeader() {
	client := tr.dial(tr.members[0].URL)
	eventually(tr.T, "there is a leader", func(ctx context.Context) error {
		for i, m := range tr.members {
			if status, err := client.Status(ctx, m.URL); err == nil && status.Leader == status.Header.MemberId {
				tr.leader, tr.follower, tr.admin = m, tr.members[(i+1)%3], tr.dial(tr.members[(i+2)%3].URL)
				return nil
			}
		}
		return errors.New("no member leads")
	})
}

// dial returns a client with kube-apiserver's keepalive.
func (tr *trial) dial(urls ...string) *clientv3.Client {
	config := clientv3.Config{Endpoints: urls, Logger: zap.NewNop(), DialKeepAliveTime: 30 * time.Second, DialKeepAliveTimeout: 10 * time.Second}
	if strings.HasPrefix(urls[0], "https:") {
		config.TLS = tr.clientTLS
	}
	client, err := clientv3.New(config)
	must(tr.T, err)
	tr.Cleanup(func() { client.Close() })
	client.ActiveConnection().Connect()
	return client
}

// newClient returns a further client on a route.
func (tr *trial) newClient(r *route) *clientv3.Client {
	if r.proxy != nil {
		return tr.dial("unix://" + r.proxy.socket)
	}
	return tr.dial(r.urls()...)
}

func (tr *trial) startRoute(b build) *route {
	r := &route{build: b, paths: map[*etcdtest.Member]*etcdtest.Path{}}
	newPath := func(members ...*etcdtest.Member) *etcdtest.Path {
		path, err := etcdtest.NewPath(tr.Context(), members...)
		must(tr.T, err)
		return path
	}
	if tr.row.hasLoadBalancer {
		r.paths[nil] = newPath(tr.endpoints...)
	} else {
		for _, m := range tr.endpoints {
			r.paths[m] = newPath(m)
		}
	}
	if b.program != "" {
		r.proxy = &runningProxy{socket: filepath.Join(shortFolder(tr.T), "etcd.sock")}
		tr.launchProxy(r)
	}
	return r
}

func (tr *trial) launchProxy(r *route) {
	flags := []string{"--listen", r.proxy.socket, "--endpoints", strings.Join(r.urls(), ","), "--policy", tr.row.policyName()}
	r.proxy.Process = launchBuild(tr.T, r.program, slices.Concat(flags, withMetrics, tr.proxyFlags)...)
	r.proxy.awaitLog(tr.T, "listening on")
}

// openWatches opens the clients of each route, and their watches.
func (tr *trial) openWatches() {
	for _, r := range tr.routes {
		for range routeClients {
			r.clients = append(r.clients, tr.newClient(r))
		}
	}
	time.Sleep(time.Second) // Direct clients connect to all members.
	for _, r := range tr.routes {
		for i := range cmp.Or(tr.row.watches, 12) {
			r.addWatch(tr.Context(), r.clients[i%routeClients])
		}
	}
	tr.awaitWatches(0)
	time.Sleep(time.Second) // The watches of other routes may never open, so they get a fixed time.
}

func (tr *trial) awaitWatches(version int64) {
	eventually(tr.T, "all watches are up to date", func(context.Context) error {
		excused := 0
		if tr.row.isCompacted && version > 0 {
			excused = int(tr.metric("member_streams_moved_total"))
		}
		if count := tr.tested.watchesBehind(version); count > excused {
			return fmt.Errorf("%d are behind", count)
		}
		return nil
	})
}

// put writes a key with the test's own client, and returns the key's version.
func (tr *trial) put(key, value string) (version int64) {
	eventually(tr.T, "the test has written a key", func(ctx context.Context) error {
		response, err := tr.admin.Txn(ctx).Then(clientv3.OpPut(key, value), clientv3.OpGet(key, clientv3.WithKeysOnly())).Commit()
		if err == nil {
			version = response.Responses[1].GetResponseRange().Kvs[0].Version
		}
		return err
	})
	return version
}

// callDuringFault loads all routes from the start of the row's fault until its end.
func (tr *trial) callDuringFault() {
	var calling sync.WaitGroup
	defer calling.Wait()
	ctx, stop := context.WithCancel(tr.Context())
	defer stop()
	for _, r := range tr.routes {
		calling.Go(func() { r.keepCalling(ctx) })
	}
	tr.step(tr.row.fault)
	for range tr.row.seconds {
		go tr.admin.Put(ctx, watchedKey, secret) // This keeps the watch streams active.
		time.Sleep(time.Second)
	}
}

// onAllRoutes runs an action on all routes at once, and waits for them. Only an error of the tested build fails the test.
func (tr *trial) onAllRoutes(action func(*route) error) {
	var running sync.WaitGroup
	for _, r := range tr.routes {
		running.Go(func() {
			if err := action(r); err != nil && r == tr.tested {
				tr.Error(err)
			}
		})
	}
	running.Wait()
}

// metric adds up the tested build's samples whose name and labels contain all the given parts.
func (tr *trial) metric(parts ...string) float64 {
	return sumOf(tr.tested.proxy.metrics(tr.T), parts...)
}

// awaitMetric waits until metric returns more than 0.
func (tr *trial) awaitMetric(parts ...string) {
	eventually(tr.T, fmt.Sprint("the proxy reports ", parts), func(context.Context) error {
		if tr.metric(parts...) == 0 {
			return errors.New("it is 0")
		}
		return nil
	})
}

// label returns the value of the label "member" in the tested build's metrics, with its quotes.
func (tr *trial) label(m *etcdtest.Member) string {
	_, address, _ := strings.Cut(tr.tested.paths[m].URL, "://")
	return `"` + address + `"`
}

// checkOutcome has the assertions that hold for every row. They are counts, with room for a busy machine.
func (tr *trial) checkOutcome(version int64) {
	const stuckMetric = "member_stuck_connections_total"
	if tr.row.isStuck {
		tr.awaitMetric(stuckMetric)
		tr.tested.proxy.awaitLog(tr.T, "has a stuck connection")
	} else if count := tr.metric(stuckMetric); count > 0 {
		tr.Errorf("false alarm: %v connections were closed as stuck", count)
	}
	if strings.Contains(tr.tested.proxy.Output(), "too_many_pings") {
		tr.Error("etcd has complained of too many pings")
	}

	failed, direct, calls := tr.tested.failed.Load(), tr.routes[0].failed.Load(), tr.tested.calls.Load()
	if !tr.row.mayFailCalls && failed > direct+calls/4 {
		tr.Errorf("%d of %d calls have failed, against %d of the direct client", failed, calls, direct)
	}
	tr.awaitWatches(version)

	written, err := tr.admin.Get(patientContext(tr.T), putPrefix+tr.tested.name+"/", clientv3.WithPrefix())
	must(tr.T, err)
	if written.Count == 0 {
		tr.Error("no put has arrived")
	}
	for _, pair := range written.Kvs {
		if pair.Version != 1 {
			tr.Errorf("the put of %s was applied %d times", pair.Key, pair.Version)
		}
	}
}
