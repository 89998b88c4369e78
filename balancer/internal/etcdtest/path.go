//go:build linux

package etcdtest

// This file is the network between one program and one member, with faults that affect no other program.

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// mtuBytes is the largest packet that passes a path with a wrong MTU.
const mtuBytes = 1400

// A Path relays connections from a port on loopback to a member.
type Path struct {
	URL                 string
	Requests, Responses Direction
	// BlockedMember blocks all present and future connections to one member of a load balancer.
	BlockedMember atomic.Pointer[Member]

	mu    sync.Mutex
	flows []*Flow
}

// A Direction has the faults of one direction of a Path. They apply to each connection by itself.
type Direction struct {
	DelayMs, BytesPerSec atomic.Int64
	// HasWrongMTU blocks a connection for good at its first large packet, since TCP delivers nothing that follows a lost packet.
	HasWrongMTU atomic.Bool
}

// A Flow is one connection on a Path.
type Flow struct {
	Member *Member
	// RequestBytes and ResponseBytes count what has been passed on.
	RequestBytes, ResponseBytes atomic.Int64
	// IsBlocked stops both directions. The relay's kernel still acknowledges what it receives.
	IsBlocked atomic.Bool
	front     *net.TCPConn
}

// NewPath returns a path that lasts until ctx ends. With several members, it is a load balancer that gives each new connection
// to the next member.
func NewPath(ctx context.Context, members ...*Member) (*Path, error) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, fmt.Errorf("opening a path: %w", err)
	}
	context.AfterFunc(ctx, func() { listener.Close() })
	scheme, _, _ := strings.Cut(members[0].URL, "://")
	p := &Path{URL: scheme + "://" + listener.Addr().String()}
	go func() {
		for i := 0; ; i++ {
			front, err := listener.AcceptTCP()
			if err != nil {
				return
			}
			go p.relay(ctx, front, members[i%len(members)])
		}
	}()
	return p, nil
}

// Flows returns the connections that the path has had so far.
func (p *Path) Flows() []*Flow {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.flows
}

func (p *Path) relay(ctx context.Context, front *net.TCPConn, member *Member) {
	defer front.Close()
	back, err := net.Dial("unix", member.sockets[0])
	if err != nil {
		return
	}
	defer back.Close()
	front.SetReadBuffer(32 << 10) // On a thin link, an upload must queue at its sender.
	flow := &Flow{Member: member, front: front}
	p.mu.Lock()
	p.flows = append(p.flows, flow)
	p.mu.Unlock()

	ctx, closeBoth := context.WithCancel(ctx)
	defer closeBoth()
	deliver := func(packets <-chan packet, to net.Conn, bytes *atomic.Int64) {
		defer closeBoth()
		for next := range packets {
			time.Sleep(time.Until(next.due))
			if next.isLost || flow.IsBlocked.Load() || p.BlockedMember.Load() == member {
				<-ctx.Done()
				continue
			}
			to.Write(next.data) // After an error, the other direction ends and closes both connections.
			bytes.Add(int64(len(next.data)))
		}
	}
	go deliver(p.Requests.receive(front), back, &flow.RequestBytes)
	go deliver(p.Responses.receive(back), front, &flow.ResponseBytes)
	<-ctx.Done()
}

// A packet is the result of one read from a connection.
type packet struct {
	data   []byte
	due    time.Time
	isLost bool
}

// receive reads packets until the connection ends.
func (d *Direction) receive(from net.Conn) <-chan packet {
	packets := make(chan packet, 256)
	go func() {
		defer close(packets)
		buffer := make([]byte, 8<<10)
		for {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			if rate := d.BytesPerSec.Load(); rate > 0 {
				time.Sleep(time.Duration(n) * time.Second / time.Duration(rate))
			}
			packets <- packet{
				data:   append([]byte(nil), buffer[:n]...),
				due:    time.Now().Add(time.Duration(d.DelayMs.Load()) * time.Millisecond),
				isLost: n > mtuBytes && d.HasWrongMTU.Load(),
			}
		}
	}()
	return packets
}

// DropRequests makes the kernel drop every packet from the client, which then gets no acknowledgements and retransmits.
// Some kernels allow that only with CAP_NET_ADMIN.
func (f *Flow) DropRequests() error {
	raw, err := f.front.SyscallConn()
	if err != nil {
		return fmt.Errorf("dropping packets: %w", err)
	}
	acceptNothing := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
	raw.Control(func(fd uintptr) {
		err = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &acceptNothing)
	})
	if err != nil {
		return fmt.Errorf("dropping packets: %w", err)
	}
	return nil
}
