//go:build linux

package main

// These tests use the proxy with real etcd in everyday operation: routing, health checks, authentication, TLS and restarts.

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"etcdsim-balancer/internal/etcdtest"
)

func awaitPut(t *testing.T, when string, client *clientv3.Client) {
	t.Helper()
	eventually(t, "a put succeeds "+when, func(ctx context.Context) error {
		_, err := client.Put(ctx, "/other/"+secret, secret)
		return err
	})
}

func TestCallsFollowTheLeader(t *testing.T) {
	t.Parallel()
	cluster := etcdtest.NewCluster(t, etcdtest.Options{Members: 3})
	// For each policy, the number of members that its writes and its reads reach. One member has to be the leader.
	spread := map[string][2]int{"follow-leader": {1, 1}, "pick-leader": {1, 1}, "writes-to-leader": {1, 3}, "round-robin": {3, 3}}
	clients := map[string]*clientv3.Client{}
	for policy := range spread {
		clients[policy] = startProxy(t, cluster.URLs(), "--policy", policy).client(t)
	}
	for _, when := range []string{"at first", "after a transfer"} {
		if when != "at first" {
			must(t, cluster.MoveLeader())
		}
		for policy, want := range spread {
			eventually(t, policy+" routes calls "+when, func(ctx context.Context) error {
				return errors.Join(
					cluster.CheckSpread(ctx, clients[policy], clientv3.OpPut(prefix, secret), want[0]),
					cluster.CheckSpread(ctx, clients[policy], clientv3.OpGet(prefix), want[1]))
			})
		}
	}
}

func TestReadinessNeedsALeader(t *testing.T) {
	t.Parallel()
	cluster := etcdtest.NewCluster(t, etcdtest.Options{Members: 2})
	proxy := startProxy(t, cluster.URLs())
	awaitCheck := func(check string, want int) {
		eventually(t, fmt.Sprintf("--check %s exits with %d", check, want), func(context.Context) error {
			if process := launch(t, "--listen", proxy.socket, "--check", check); process.Wait() != want {
				time.Sleep(time.Second) // Processes are costly.
				return fmt.Errorf("it printed %q", process.Output())
			}
			return nil
		})
	}
	leaderOf(t, cluster, nil)
	awaitCheck("ready", 0)
	cluster.Members[0].CutFromPeers.Store(true)
	awaitCheck("ready", 1)
	awaitCheck("live", 0)
}

func TestWatchesAndLeasesSurviveARestartOfTheProxy(t *testing.T) {
	t.Parallel()
	cluster := etcdtest.NewCluster(t, etcdtest.Options{Members: 1})
	leaderOf(t, cluster, nil)
	proxy := startProxy(t, cluster.URLs())
	client, direct, ctx := proxy.client(t), etcdtest.NewClient(t, cluster.URLs()), patientContext(t)
	var h history
	h.watch(t, client)
	lease, err := client.Grant(ctx, 45) // clientv3 renews it every 15 s.
	must(t, err)
	renewals, err := client.KeepAlive(ctx, lease.ID)
	must(t, err)
	await(t, renewals)

	must(t, h.put(ctx, client, "key"))
	proxy.Signal(syscall.SIGTERM)
	proxy.Wait()
	must(t, h.put(ctx, direct, "key"))
	launch(t, "--listen", proxy.socket, "--endpoints", cluster.Members[0].URL)

	must(t, h.check(t, direct))
	if await(t, renewals) == nil {
		t.Error("clientv3 has given up the lease")
	}
}

func TestPasswordsAndTokensPassThrough(t *testing.T) {
	t.Parallel()
	cluster := etcdtest.NewCluster(t, etcdtest.Options{Members: 1, Flags: []string{"--bcrypt-cost", "4"}})
	leaderOf(t, cluster, nil)
	proxy := startProxy(t, cluster.URLs())
	anonymous, ctx := proxy.client(t), patientContext(t)
	_, userErr := anonymous.UserAdd(ctx, "root", secret)
	_, roleErr := anonymous.RoleAdd(ctx, "root")
	_, grantErr := anonymous.UserGrantRole(ctx, "root", "root")
	_, enableErr := anonymous.AuthEnable(ctx)
	must(t, errors.Join(userErr, roleErr, grantErr, enableErr))

	root, err := clientv3.New(clientv3.Config{Endpoints: anonymous.Endpoints(), Username: "root", Password: secret, Logger: zap.NewNop()})
	must(t, err)
	defer root.Close()
	awaitPut(t, "with a token", root)
	if _, err := anonymous.Put(ctx, prefix, secret); !errors.Is(err, rpctypes.ErrUserEmpty) {
		t.Errorf("without a token: got %v, want %v", err, rpctypes.ErrUserEmpty)
	}
	expectExit(t, 0, "", "--listen", proxy.socket, "--check", "ready", "--check-timeout", etcdtest.Patience.String())
}

func TestMutualTLSWithRotation(t *testing.T) {
	t.Parallel()
	atEtcd, atProxy := newTLSFolder(t), newTLSFolder(t)
	oldAuthority, newAuthority := issue(t, nil), issue(t, nil)
	atEtcd.trust(oldAuthority).identify(issue(t, oldAuthority))
	atProxy.trust(oldAuthority).identify(issue(t, oldAuthority))
	cluster := etcdtest.NewCluster(t, etcdtest.Options{Members: 1, TLS: true, Flags: []string{
		"--client-cert-auth", "--trusted-ca-file", atEtcd.ca, "--cert-file", atEtcd.cert, "--key-file", atEtcd.key,
	}})
	restartEtcd := func() {
		cluster.Members[0].Kill()
		must(t, cluster.Members[0].Start())
	}
	proxy := startProxy(t, cluster.URLs(), "--cacert", atProxy.ca, "--cert", atProxy.cert, "--key", atProxy.key)
	client := proxy.client(t)
	awaitPut(t, "at first", client)

	// A rotation that is half done does no harm.
	must(t, os.WriteFile(atProxy.key, nil, 0o600))
	restartEtcd()
	awaitPut(t, "while the key is missing", client)
	proxy.awaitLog(t, "using the previous certificates")

	// The proxy refuses a member whose authority it does not know, and says why.
	atEtcd.trust(newAuthority).identify(issue(t, newAuthority))
	restartEtcd()
	proxy.awaitLog(t, "cannot be reached: .*unknown authority")

	atProxy.trust(newAuthority).identify(issue(t, newAuthority))
	awaitPut(t, "after the rotation", client)
}

type identity struct {
	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

// issue makes a certificate for a client or server on loopback. Without an authority, it makes a new authority.
func issue(t *testing.T, authority *identity) *identity {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{
		Subject:               pkix.Name{CommonName: rand.Text()},
		NotAfter:              time.Now().Add(time.Hour),
		IPAddresses:           []net.IP{net.IPv4(127, 0, 0, 1)},
		IsCA:                  authority == nil,
		BasicConstraintsValid: true,
	}
	if authority == nil {
		authority = &identity{certificate: template, key: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, authority.certificate, key.Public(), authority.key)
	must(t, err)
	certificate, err := x509.ParseCertificate(der)
	must(t, err)
	return &identity{certificate: certificate, key: key}
}

// A tlsFolder holds the three files of one side.
type tlsFolder struct {
	t             *testing.T
	ca, cert, key string
}

func newTLSFolder(t *testing.T) tlsFolder {
	folder := t.TempDir()
	return tlsFolder{t: t, ca: filepath.Join(folder, "ca"), cert: filepath.Join(folder, "cert"), key: filepath.Join(folder, "key")}
}

func (f tlsFolder) trust(authority *identity) tlsFolder {
	f.write(f.ca, "CERTIFICATE", authority.certificate.Raw)
	return f
}

func (f tlsFolder) identify(as *identity) {
	key, err := x509.MarshalECPrivateKey(as.key)
	must(f.t, err)
	f.write(f.cert, "CERTIFICATE", as.certificate.Raw)
	f.write(f.key, "EC PRIVATE KEY", key)
}

func (f tlsFolder) write(path, blockType string, der []byte) {
	must(f.t, os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: blockType, Bytes: der}), 0o600))
}
