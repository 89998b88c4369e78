//go:build linux

// Package etcdtest runs real etcd on this machine, for the tests and the benchmark.
//
// It uses the program that the environment variable ETCDSIM_ETCD names, or else etcd on PATH. Members listen on Unix sockets in
// a temporary folder. Clients and peers reach them through relays on loopback, which can be cut, and whose ports stay reserved
// while a member is down.
package etcdtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

// Patience is how long to wait for something that must happen. Only a failure takes this long, even on a busy machine.
const Patience = 90 * time.Second

// Options describe a cluster.
type Options struct {
	Members int
	// Flags are given to every member.
	Flags []string
	// TLS makes the members serve clients over TLS. Flags must name their certificates.
	TLS bool
	// WithoutRelays makes the members listen on loopback themselves. They cannot be cut off or safely restarted then.
	WithoutRelays bool
}

// A Cluster is a set of members.
type Cluster struct {
	Members []*Member
	folder  string
	stop    context.CancelFunc
}

// A Member is one etcd. Signals to its Process crash or pause it.
type Member struct {
	*Process
	Name string
	// URL is where clients reach the member.
	URL string
	// CutFromPeers and CutFromClients hold back all traffic in both directions while they are true.
	CutFromPeers, CutFromClients atomic.Bool

	peerURL, folder string
	flags, sockets  []string
}

// Program returns the path of etcd.
func Program() (string, error) { return exec.LookPath(cmp.Or(os.Getenv("ETCDSIM_ETCD"), "etcd")) }

// Start starts a cluster, and does not wait for its election. The caller must stop it.
func Start(options Options) (*Cluster, error) {
	folder, err := os.MkdirTemp("", "etcd")
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	c := &Cluster{folder: folder, stop: stop}
	for i := range options.Members {
		c.Members = append(c.Members, &Member{Name: fmt.Sprintf("m%d", i+1), folder: folder})
	}
	if err := c.start(ctx, options); err != nil {
		c.Stop()
		return nil, fmt.Errorf("starting etcd: %w", err)
	}
	return c, nil
}

func (c *Cluster) start(ctx context.Context, options Options) error {
	for _, m := range c.Members {
		if err := c.assignURLs(ctx, m, options); err != nil {
			return err
		}
	}
	for _, m := range c.Members {
		m.flags = append(m.flags, "--name", m.Name, "--initial-cluster", initialCluster(c.Members),
			"--advertise-client-urls", m.URL, "--initial-advertise-peer-urls", m.peerURL,
			// A killed process loses nothing that it has written, so even crashes need no fsync.
			"--unsafe-no-fsync", "--enable-grpc-gateway=false")
		m.flags = append(m.flags, options.Flags...)
		if err := m.Start(); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) assignURLs(ctx context.Context, m *Member, options Options) error {
	secure := ""
	if options.TLS {
		secure = "s"
	}
	if options.WithoutRelays {
		client, clientErr := FreeAddress()
		peer, peerErr := FreeAddress()
		m.URL, m.peerURL = "http"+secure+"://"+client, "http://"+peer
		m.flags = []string{"--listen-client-urls", m.URL, "--listen-peer-urls", m.peerURL}
		return cmp.Or(clientErr, peerErr)
	}
	// etcd wants the name of a socket to look like host:port.
	clientSocket, peerSocket := m.Name+":2379", m.Name+":2380"
	m.sockets = []string{filepath.Join(c.folder, clientSocket), filepath.Join(c.folder, peerSocket)}
	client, clientErr := startRelay(ctx, m.sockets[0], func(string) bool { return m.CutFromClients.Load() })
	peer, peerErr := startRelay(ctx, m.sockets[1], func(sender string) bool {
		return m.CutFromPeers.Load() || sender != "" && c.isCutFromPeers(sender)
	})
	m.URL, m.peerURL = "http"+secure+"://"+client, "http://"+peer
	m.flags = []string{"--listen-client-urls", "unix" + secure + "://" + clientSocket, "--listen-peer-urls", "unix://" + peerSocket}
	return cmp.Or(clientErr, peerErr)
}

func (c *Cluster) isCutFromPeers(peerURL string) bool {
	for _, m := range c.Members {
		if m.CutFromPeers.Load() && m.peerURL == peerURL {
			return true
		}
	}
	return false
}

// FreeAddress returns a host:port on loopback that was free a moment ago.
func FreeAddress() (string, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	defer listener.Close()
	return listener.Addr().String(), nil
}

// Start starts a member that is not running, with the data that it had.
func (m *Member) Start() error {
	program, err := Program()
	if err != nil {
		return err
	}
	for _, socket := range m.sockets {
		os.Remove(socket) // A crash leaves it behind.
	}
	cmd := exec.Command(program, m.flags...)
	cmd.Dir = m.folder
	cmd.Env = []string{} // etcd would take settings from it.
	process, err := StartProcess(cmd)
	if err == nil {
		m.Process = process
	}
	return err
}

// Recreate kills a member, deletes its data, and starts it with further flags as a member of a new cluster of the given members.
// As after a restore from a snapshot, the terms start again, and the IDs depend only on which members the cluster has.
func (m *Member) Recreate(members []*Member, flags ...string) error {
	m.Kill()
	if err := os.RemoveAll(filepath.Join(m.folder, m.Name+".etcd")); err != nil {
		return fmt.Errorf("deleting the data of %s: %w", m.Name, err)
	}
	m.flags = slices.Concat(m.flags, []string{"--initial-cluster", initialCluster(members)}, flags)
	return m.Start()
}

func initialCluster(members []*Member) string {
	var peers []string
	for _, m := range members {
		peers = append(peers, m.Name+"="+m.peerURL)
	}
	return strings.Join(peers, ",")
}

// PeerURL returns where the other members reach the member.
func (m *Member) PeerURL() string { return m.peerURL }

// Address returns the host:port of the member's URL.
func (m *Member) Address() string {
	_, address, _ := strings.Cut(m.URL, "://")
	return address
}

// Stop kills the members and removes their data.
func (c *Cluster) Stop() {
	for _, m := range c.Members {
		if m.Process != nil {
			m.Kill()
		}
	}
	c.stop()
	os.RemoveAll(c.folder)
}

// URLs returns the members' client URLs.
func (c *Cluster) URLs() (urls []string) {
	for _, m := range c.Members {
		urls = append(urls, m.URL)
	}
	return urls
}

// Dial returns a client that logs nothing. The caller must close it.
func Dial(endpoints []string, options ...grpc.DialOption) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: endpoints, DialOptions: options, Logger: zap.NewNop()})
}

// Status asks a member without TLS for its status, over a new connection.
func (m *Member) Status() (*clientv3.StatusResponse, error) {
	client, err := Dial([]string{m.URL})
	if err != nil {
		return nil, err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	return client.Status(ctx, m.URL)
}

// Leader waits until a member other than except, which may be nil, says that it leads. It returns that member and its ID.
func (c *Cluster) Leader(except *Member) (*Member, uint64, error) {
	for start := time.Now(); time.Since(start) < Patience; time.Sleep(200 * time.Millisecond) {
		for _, m := range c.Members {
			if m == except {
				continue
			}
			if status, err := m.Status(); err == nil && status.Leader == status.Header.MemberId {
				return m, status.Leader, nil
			}
		}
	}
	return nil, 0, fmt.Errorf("no leader within %v; m1 printed:\n%s", Patience, c.Members[0].Output())
}

// MoveLeader transfers the leadership to another member, and returns when that has succeeded.
func (c *Cluster) MoveLeader() (err error) {
	for start := time.Now(); time.Since(start) < Patience; time.Sleep(200 * time.Millisecond) {
		if err = c.tryToMoveLeader(); err == nil {
			return nil
		}
	}
	return fmt.Errorf("moving the leader: %w", err)
}

func (c *Cluster) tryToMoveLeader() error {
	leader, _, err := c.Leader(nil)
	if err != nil {
		return err
	}
	next := c.Members[(slices.Index(c.Members, leader)+1)%len(c.Members)]
	status, err := next.Status()
	if err != nil {
		return err
	}
	client, err := Dial([]string{leader.URL})
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	_, err = client.MoveLeader(ctx, status.Header.MemberId)
	return err
}

// CheckSpread repeats a put or a get, and fails unless that many members serve it. If it is one member, it must be the leader.
func (c *Cluster) CheckSpread(ctx context.Context, client *clientv3.Client, op clientv3.Op, members int) error {
	servedBy := map[uint64]bool{}
	for range 2 * len(c.Members) {
		response, err := client.Do(ctx, op)
		if err != nil {
			return err
		}
		if op.IsPut() {
			servedBy[response.Put().Header.MemberId] = true
		} else {
			servedBy[response.Get().Header.MemberId] = true
		}
	}
	if len(servedBy) != members {
		return fmt.Errorf("%d members have served the calls, want %d", len(servedBy), members)
	}
	_, leaderID, err := c.Leader(nil)
	if err == nil && !servedBy[leaderID] {
		return errors.New("the leader has served none of the calls")
	}
	return err
}
