// leader-proxy sends the calls of an unchanged etcd client to a fit member. It runs beside the client, on a Unix socket:
//
//	leader-proxy --listen /run/leader-proxy/etcd.sock --endpoints https://a:2379,https://b:2379,https://c:2379 \
//		--cacert ca.crt --cert client.crt --key client.key
//	kube-apiserver --etcd-servers=unix:///run/leader-proxy/etcd.sock ...
//
// It exits with 0 after SIGTERM or SIGINT, with 2 for a bad flag, and with 1 for any other failure. It is experimental.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"time"

	"etcdsim-balancer/internal/proxy"
	"etcdsim-balancer/internal/routing"
)

// ballastBytes makes garbage collections rarer. Go collects whenever the heap has doubled, which with the proxy's few megabytes
// is after a few hundred calls. The ballast counts as heap, but is never touched and so not resident. A higher GOGC would do the
// same, but would also multiply the memory that large responses take.
const ballastBytes = 12 << 20

func main() {
	err := run(os.Args[1:])
	if err == nil {
		return
	}
	fmt.Fprintln(os.Stderr, "error:", err)
	var usage *usageError
	if errors.As(err, &usage) {
		fmt.Fprintln(os.Stderr, "hint:", usage.hint)
		os.Exit(2)
	}
	os.Exit(1)
}

func run(args []string) error {
	options, err := parseFlags(args)
	if errors.Is(err, flag.ErrHelp) {
		fmt.Print(help)
		return nil
	}
	if err != nil {
		return err
	}
	if options.version {
		fmt.Printf("leader-proxy %s (%s)\n", proxy.Version, runtime.Version())
		return nil
	}
	if options.check != "" {
		return check(options)
	}
	return serve(options)
}

func check(options options) error {
	ctx, cancel := context.WithTimeout(context.Background(), options.checkTimeout)
	defer cancel()
	if options.check == "live" {
		return proxy.CheckLive(ctx, options.socket)
	}
	return proxy.CheckReady(ctx, options.socket)
}

func serve(options options) error {
	log.SetFlags(log.LstdFlags | log.Lmicroseconds)
	routing.Logf = log.Printf
	ctx, restoreSignals := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer restoreSignals()
	context.AfterFunc(ctx, restoreSignals) // A second signal ends the process at once.
	signal.Ignore(syscall.SIGHUP)          // There is nothing to reload: each new connection reads the certificates again.
	if len(options.config.Addresses) == 1 {
		log.Print("warning: with a single endpoint, the proxy cannot avoid a member that fails. If that endpoint is a load balancer, " +
			"all watches end up at one member. Give --endpoints each member's own URL")
	}

	defer runtime.KeepAlive(make([]byte, ballastBytes))

	p, err := proxy.New(options.config)
	if err != nil {
		return err
	}
	if options.metricsAddress != "" {
		if err := startMetrics(p, options.metricsAddress); err != nil {
			return err
		}
	}

	// The socket comes last: whoever waits for it may take it that the start has succeeded.
	listener, err := proxy.Listen(options.socket)
	if errors.Is(err, proxy.ErrInUse) {
		return fmt.Errorf("--listen: %w", err)
	}
	if err != nil {
		return badUsage("name a new file in a folder that exists, and that this user may read and write", "--listen: %v", err)
	}
	log.Printf("listening on %s, with %s over %s", options.socket, options.config.Policy, strings.Join(options.config.Addresses, ", "))
	return p.Serve(ctx, listener)
}

// startMetrics serves /metrics until the process ends.
func startMetrics(p *proxy.Proxy, address string) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return fmt.Errorf("--metrics-address: %w", err)
	}
	routes := http.NewServeMux()
	routes.HandleFunc("GET /metrics", p.ServeMetrics)
	server := &http.Server{Handler: routes, ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second, IdleTimeout: 5 * time.Minute}
	log.Printf("metrics are at http://%s/metrics", listener.Addr())
	go func() { log.Printf("no longer serving metrics: %v", server.Serve(listener)) }()
	return nil
}
