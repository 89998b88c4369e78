//go:build !linux

package routing

import (
	"net"

	"etcdsim-balancer/internal/decision"
)

// outgoingTraffic is known only on Linux. Elsewhere, only the member's HTTP/2 window updates show that an upload makes progress.
func outgoingTraffic(net.Conn) decision.Traffic { return decision.Traffic{} }
