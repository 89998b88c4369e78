//go:build linux

package etcdtest

// This file is the network of a cluster: relays that can hold back what is sent to or by a member, as a partition does.

import (
	"context"
	"net"
	"regexp"
	"sync/atomic"
	"time"
)

// senderHeader finds the HTTP header in which a member gives its own peer URL.
var senderHeader = regexp.MustCompile(`(?i)\r\nX-PeerURLs: (\S+)\r\n`)

// startRelay passes connections from a new port on loopback to a Unix socket, until ctx ends. It holds data back while isCut
// returns true for the peer URL of the member that opened the connection. That URL is empty for a client.
func startRelay(ctx context.Context, socket string, isCut func(sender string) bool) (address string, err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	context.AfterFunc(ctx, func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go relay(ctx, conn, socket, isCut)
		}
	}()
	return listener.Addr().String(), nil
}

func relay(ctx context.Context, front net.Conn, socket string, isCut func(sender string) bool) {
	defer front.Close()
	back, err := net.Dial("unix", socket)
	if err != nil {
		return
	}
	defer back.Close()

	ctx, closeBoth := context.WithCancel(ctx)
	defer closeBoth()
	var sender atomic.Value
	sender.Store("")
	pass := func(from, to net.Conn) {
		defer closeBoth()
		buffer := make([]byte, 32<<10)
		for {
			n, err := from.Read(buffer)
			if from == front {
				if match := senderHeader.FindSubmatch(buffer[:n]); match != nil {
					sender.Store(string(match[1]))
				}
			}
			for isCut(sender.Load().(string)) && ctx.Err() == nil {
				time.Sleep(50 * time.Millisecond)
			}
			if _, writeErr := to.Write(buffer[:n]); err != nil || writeErr != nil {
				return
			}
		}
	}
	go pass(front, back)
	go pass(back, front)
	<-ctx.Done()
}
