package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	size          = 3
	quotaPeriodUs = 100_000 // the kernel's default
)

type member struct {
	url     string
	process *exec.Cmd
	cgroup  string
}

// A cluster is three etcd processes on loopback, with their data in memory. The leader comes first.
type cluster struct {
	members []*member
	folder  string
	tls     *tls.Config
	version string
	term    uint64
	relays  []net.Listener
	delay   atomic.Int64 // between members, one way, in ns
}

// startCluster returns when the members have a leader. The caller has to stop the cluster, even after an error.
func startCluster(ctx context.Context, etcd string, t trial) (*cluster, error) {
	c := &cluster{}
	// The relays take their ports first, so that they cannot take one that was found for a member.
	for i := 0; i < size && t.DelayMs > 0; i++ {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return c, err
		}
		c.relays = append(c.relays, listener)
	}
	addresses, err := freeAddresses(2 * size)
	if err != nil {
		return c, err
	}
	if c.folder, err = os.MkdirTemp("/dev/shm", "cpu-trial"); err != nil {
		return c, err
	}
	advertised := slices.Clone(addresses[size:])
	for i, listener := range c.relays {
		advertised[i] = listener.Addr().String()
		go relay(listener, addresses[size+i], func() time.Duration { return time.Duration(c.delay.Load()) })
	}
	var peers []string
	for i := range size {
		peers = append(peers, fmt.Sprintf("m%d=http://%s", i, advertised[i]))
	}
	scheme, flags := "http://", []string{"--log-level=fatal", "--initial-cluster=" + strings.Join(peers, ",")}
	if t.TLS {
		// The members sign their own certificates.
		scheme, flags, c.tls = "https://", append(flags, "--auto-tls"), &tls.Config{InsecureSkipVerify: true}
	}
	if t.Record != nil {
		flags = append(flags, "--enable-pprof")
	}
	// A short election timeout lets the trial begin sooner, but an overloaded leader needs a long one to stay in office.
	if t.Cores > 0 {
		flags = append(flags, "--election-timeout=5000")
	} else {
		flags = append(flags, "--election-timeout=500")
	}
	for i := range size {
		url := scheme + addresses[i]
		process := exec.Command(etcd, append([]string{
			fmt.Sprint("--name=m", i), fmt.Sprint("--data-dir=", c.folder, "/", i),
			"--listen-client-urls=" + url, "--advertise-client-urls=" + url,
			"--listen-peer-urls=http://" + addresses[size+i], "--initial-advertise-peer-urls=http://" + advertised[i],
		}, flags...)...)
		if err := process.Start(); err != nil {
			return c, err
		}
		c.members = append(c.members, &member{url: url, process: process})
	}
	return c, c.findLeader(ctx)
}

func freeAddresses(count int) (addresses []string, _ error) {
	for range count {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listener.Close()
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses, nil
}

// findLeader waits until every member serves, and moves the leader to the front.
func (c *cluster) findLeader(ctx context.Context) error {
	for i, m := range c.members {
		status, err := c.status(ctx, m)
		if err != nil {
			return err
		}
		if status.Leader == status.Header.MemberId {
			c.members[0], c.members[i] = m, c.members[0]
			c.version, c.term = status.Version, status.RaftTerm
		}
	}
	return c.checkTerm(ctx)
}

// checkTerm fails if there has been an election since the leader was found.
func (c *cluster) checkTerm(ctx context.Context) error {
	status, err := c.status(ctx, c.members[0])
	if err == nil && status.RaftTerm != c.term {
		return errors.New("the leader has changed")
	}
	return err
}

func (c *cluster) status(ctx context.Context, m *member) (*clientv3.StatusResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	// gRPC would back off for a second if the port were still closed.
	for _, address, _ := strings.Cut(m.url, "//"); ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
		if connection, err := net.Dial("tcp", address); err == nil {
			connection.Close()
			break
		}
	}
	client, err := c.dial(m)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	return client.Status(ctx, m.url)
}

// dial returns a client that uses these members by round robin.
func (c *cluster) dial(members ...*member) (*clientv3.Client, error) {
	config := clientv3.Config{TLS: c.tls, Logger: zap.NewNop()}
	for _, m := range members {
		config.Endpoints = append(config.Endpoints, m.url)
	}
	return clientv3.New(config)
}

// limitCPU moves each member into a cgroup of its own.
func (c *cluster) limitCPU(cores float64) error {
	if cores == 0 {
		return nil
	}
	for _, m := range c.members {
		pid := m.process.Process.Pid
		m.cgroup = fmt.Sprint("/sys/fs/cgroup/cpu/cpu-trial-", pid)
		err := errors.Join(
			os.Mkdir(m.cgroup, 0o755),
			os.WriteFile(m.cgroup+"/cgroup.procs", fmt.Append(nil, pid), 0),
			os.WriteFile(m.cgroup+"/cpu.cfs_quota_us", fmt.Append(nil, int(cores*quotaPeriodUs)), 0),
		)
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *cluster) stop() {
	for _, m := range c.members {
		m.process.Process.Kill()
	}
	for _, m := range c.members {
		m.process.Wait()
		os.Remove(m.cgroup)
	}
	for _, listener := range c.relays {
		listener.Close()
	}
	os.RemoveAll(c.folder)
}
