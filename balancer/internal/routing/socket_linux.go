package routing

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"

	"etcdsim-balancer/internal/decision"
)

// outgoingTraffic asks the kernel what has become of the bytes that were written to a connection. A successful Write shows nothing,
// since the kernel buffers megabytes. The result is zero if the kernel does not tell, as for a closed connection.
func outgoingTraffic(conn net.Conn) (traffic decision.Traffic) {
	withDescriptor, ok := conn.(syscall.Conn)
	if !ok {
		return traffic
	}
	raw, err := withDescriptor.SyscallConn()
	if err != nil {
		return traffic
	}
	raw.Control(func(fd uintptr) {
		info, infoErr := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		unackedBytes, queueErr := unix.IoctlGetUint32(int(fd), unix.SIOCOUTQ)
		if infoErr != nil || queueErr != nil {
			return
		}
		traffic = decision.Traffic{
			WrittenBytes: info.Bytes_acked + uint64(unackedBytes),
			AckedBytes:   info.Bytes_acked,
			HasBacklog:   info.Notsent_bytes > 0,
			HasGap:       info.Sacked > 0,
		}
	})
	return traffic
}
