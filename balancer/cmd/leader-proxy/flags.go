package main

// This file reads and checks the command line.

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"etcdsim-balancer/internal/decision"
	"etcdsim-balancer/internal/proxy"
)

const help = `leader-proxy sends the calls of an etcd client to the leader or the nearest member, and away
from a member that is unfit. It is experimental.

Usage:
  leader-proxy --listen SOCKET --endpoints URL,URL,... [options]
  leader-proxy --listen SOCKET --check live|ready

Options:
  --listen SOCKET              path of the Unix socket, which only this user can open
  --endpoints URL,URL,...      the members' client URLs, all http:// or all https://
  --policy NAME                follow-leader (default), nearest-healthy, pick-leader,
                               writes-to-leader or round-robin
  --cacert FILE                authority of the members' certificates (default: the system's)
  --cert FILE, --key FILE      client certificate and its key
  --metrics-address HOST:PORT  serve Prometheus metrics at /metrics (default: off)
  --check live                 exit with 0 if the proxy at SOCKET responds, and with 1 if not
  --check ready                the same, but it must also reach a member that has a leader
  --check-timeout DURATION     how long a check waits (default: 3s)
  --version                    print the version

Example:
  leader-proxy --listen /run/leader-proxy/etcd.sock --endpoints http://a:2379,http://b:2379,http://c:2379
  etcdctl --endpoints unix:///run/leader-proxy/etcd.sock get /key
`

const (
	seeHelp      = "leader-proxy --help lists the flags"
	listenHint   = "for example, --listen /run/leader-proxy/etcd.sock"
	endpointHint = "for example, --endpoints https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:2379"
)

type options struct {
	socket         string
	config         proxy.Config
	metricsAddress string
	check          string
	checkTimeout   time.Duration
	version        bool
}

// A usageError is the user's to mend, and ends the program with exit code 2.
type usageError struct{ message, hint string }

func (e *usageError) Error() string { return e.message }

func badUsage(hint, format string, args ...any) error {
	return &usageError{message: fmt.Sprintf(format, args...), hint: hint}
}

// parseFlags returns flag.ErrHelp or a *usageError if it fails.
func parseFlags(args []string) (o options, err error) {
	var endpoints string
	var files proxy.TLSFiles
	flags := flag.NewFlagSet("leader-proxy", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.StringVar(&o.socket, "listen", "", "")
	flags.StringVar(&endpoints, "endpoints", "", "")
	flags.StringVar(&o.config.Policy, "policy", "follow-leader", "")
	flags.StringVar(&files.CACert, "cacert", "", "")
	flags.StringVar(&files.Cert, "cert", "", "")
	flags.StringVar(&files.Key, "key", "", "")
	flags.StringVar(&o.metricsAddress, "metrics-address", "", "")
	flags.StringVar(&o.check, "check", "", "")
	flags.DurationVar(&o.checkTimeout, "check-timeout", 3*time.Second, "")
	flags.BoolVar(&o.version, "version", false, "")
	if err := flags.Parse(args); errors.Is(err, flag.ErrHelp) {
		return o, err
	} else if err != nil {
		return o, badUsage(seeHelp, "%v", err)
	}
	if flags.NArg() > 0 {
		return o, badUsage("separate endpoints with commas and no spaces; "+seeHelp, "unexpected argument %q", flags.Arg(0))
	}

	if o.version {
		return o, nil
	}
	if err := validateSocket(o.socket); err != nil {
		return o, err
	}
	if o.check != "" {
		return o, validateCheck(o)
	}
	if _, ok := decision.Policies[o.config.Policy]; !ok {
		return o, badUsage("without --policy, it is follow-leader",
			"--policy: expected follow-leader, nearest-healthy, pick-leader, writes-to-leader or round-robin, found %q", o.config.Policy)
	}
	if _, port, err := net.SplitHostPort(o.metricsAddress); o.metricsAddress != "" && (err != nil || !isPort(port)) {
		return o, badUsage("for example, --metrics-address 127.0.0.1:2390", "--metrics-address: expected HOST:PORT, found %q", o.metricsAddress)
	}
	var scheme string
	if scheme, o.config.Addresses, err = parseEndpoints(endpoints); err != nil {
		return o, err
	}
	o.config.Credentials, err = credentialsFor(scheme, files)
	return o, err
}

func validateSocket(path string) error {
	_, port, _ := net.SplitHostPort(path)
	switch {
	case path == "":
		return badUsage(listenHint, "--listen is required")
	// A name that begins with @ would be an abstract socket, which has no permissions.
	case strings.Contains(path, "://") || strings.HasPrefix(path, "@") || isPort(port) && !strings.Contains(path, "/"):
		return badUsage("the proxy listens on nothing else, since its clients get the rights of its certificate; "+listenHint,
			"--listen: expected the path of a Unix socket, found %q", path)
	case len(path) > proxy.MaxSocketPath:
		return badUsage(listenHint, "--listen: expected a path of at most %d bytes, found %d", proxy.MaxSocketPath, len(path))
	}
	return nil
}

func validateCheck(o options) error {
	if o.check != "live" && o.check != "ready" {
		return badUsage("live checks the proxy alone, and ready checks etcd too", "--check: expected live or ready, found %q", o.check)
	}
	if o.checkTimeout <= 0 {
		return badUsage("for example, --check-timeout 10s", "--check-timeout: expected a duration above 0, found %v", o.checkTimeout)
	}
	return nil
}

// parseEndpoints returns the scheme that the URLs share, and each one's host:port.
func parseEndpoints(list string) (scheme string, addresses []string, err error) {
	if list == "" {
		return "", nil, badUsage(endpointHint, "--endpoints is required")
	}
	for text := range strings.SplitSeq(list, ",") {
		u, err := url.Parse(strings.TrimSpace(text))
		switch {
		case strings.Contains(text, "@"): // The URL is not shown, since it may hold a password.
			return "", nil, badUsage("the proxy authenticates with --cert and --key", "--endpoints: expected URLs without a user name")
		case err != nil || !isMemberURL(u):
			return "", nil, badUsage(endpointHint, "--endpoints: expected http://HOST:PORT or https://HOST:PORT, found %q", text)
		case scheme != "" && u.Scheme != scheme:
			return "", nil, badUsage("use one scheme for all members", "--endpoints: expected %s:// as before, found %q", scheme, text)
		case slices.Contains(addresses, u.Host):
			return "", nil, badUsage("name each member once", "--endpoints: found %s twice", u.Host)
		}
		scheme, addresses = u.Scheme, append(addresses, u.Host)
	}
	return scheme, addresses, nil
}

func isMemberURL(u *url.URL) bool {
	hasMore := strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != ""
	return (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != "" && isPort(u.Port()) && !hasMore
}

func isPort(text string) bool {
	_, err := strconv.ParseUint(text, 10, 16)
	return err == nil
}

func credentialsFor(scheme string, files proxy.TLSFiles) (credentials.TransportCredentials, error) {
	if scheme == "http" {
		if files != (proxy.TLSFiles{}) {
			return nil, badUsage("write https:// in --endpoints, or leave these flags out", "--cacert, --cert and --key have no effect with http://")
		}
		return insecure.NewCredentials(), nil
	}
	const hint = "use the files of kube-apiserver's --etcd-cafile, --etcd-certfile and --etcd-keyfile"
	if (files.Cert == "") != (files.Key == "") {
		return nil, badUsage(hint, "expected both --cert and --key, found only one")
	}
	tls, err := proxy.NewTLS(files)
	if err != nil {
		return nil, badUsage(hint, "%v", err)
	}
	return tls, nil
}
