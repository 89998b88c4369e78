package decision

// This file decides whether one connection is stuck, as after a firewall has forgotten it, or with a wrong MTU.
//
// A connection that falls silent gets a check: a call that the member answers without Raft, disk or authentication. The check is
// overdue while it is unanswered and no bytes make progress. So an idle connection, a long transfer and an election raise no alarm.
//
// An overdue check does not yet tell a stuck connection from a member that is paused or far away. Closing the connection to such a
// member would fail its writes and move its watches for nothing. So the member's other connections are checked too, again and again,
// and each later check that is answered first overtakes the overdue check. Only a check that is overtaken repeatedly is stuck.
//
// A connection in use is also checked regularly. If that check waits behind a long transfer, the connection is congested: new calls
// avoid it, but the transfer goes on.
//
// Time is counted in ticks, so time in which this process does not run counts against no connection.
//
// Example: a busy connection falls silent, and gets a check at tick 1. At tick 2 the check is overdue, and the other connections
// are checked. At tick 3 it has been overtaken, so new calls avoid the connection. At tick 13 the connection is stuck.

import "time"

// A Tick is a time or a duration in units of TickInterval.
type Tick int64

const (
	// TickInterval is how often connections are observed.
	TickInterval = 250 * time.Millisecond
	// checkTicks is the time between the checks of a connection that is idle, or that is in use and makes progress.
	checkTicks = 4
	// A connection is congested if another has answered a check that was sent congestedTicks after its own.
	congestedTicks = 2
	// spareTicks is how long a check may be overdue without being overtaken before a new connection is tried.
	spareTicks = 3
	// A connection is stuck once its check has been overdue for stuckTicks, and has been overtaken stuckOvertakes times in a row.
	// In those 3 s, TCP retransmits a packet at least three times on a local network.
	stuckTicks     = 12
	stuckOvertakes = 6
)

// Traffic is what a TCP connection has carried since it was opened.
type Traffic struct {
	ReceivedBytes uint64
	// WrittenBytes were handed to the kernel, and the member has acknowledged AckedBytes of them.
	WrittenBytes, AckedBytes uint64
	// HasBacklog is whether some written bytes have not been sent even once.
	HasBacklog bool
	// HasGap is whether the member has acknowledged later packets (by SACK) while it still misses an earlier one. Retransmissions
	// alone do not show that: they also occur while acknowledgements queue behind a download.
	HasGap bool
}

// A Connection is what is known about one connection to a member. The zero value is a new connection.
type Connection struct {
	traffic         Traffic
	now, progressAt Tick
	// hasNewCalls is whether the connection got a call since its last check.
	hasNewCalls bool

	isCheckInFlight bool
	checkSentAt     Tick
	// bytesUpToCheck is how many bytes the member has to receive before it can answer the check.
	bytesUpToCheck uint64
	overtakes      int
	// overtakeFrom is the earliest tick at which another check must have been sent to count as the next overtake.
	overtakeFrom Tick
	isCongested  bool
}

// CallSent takes a call or stream that was placed on the connection.
func (c *Connection) CallSent() { c.hasNewCalls = true }

// CheckSent takes a check that has got its HTTP/2 stream. A check that waits for the member's limit on streams is not sent yet.
func (c *Connection) CheckSent() {
	c.isCheckInFlight, c.hasNewCalls = true, false
	c.checkSentAt, c.overtakeFrom = c.now, c.now+1
}

// CheckEnded takes the end of the check, whatever its status.
func (c *Connection) CheckEnded() { c.isCheckInFlight, c.isCongested, c.overtakes = false, false, 0 }

// Observe must be called at each tick. lastAnswered is when the latest check was sent that the member has answered on any connection.
func (c *Connection) Observe(now Tick, traffic Traffic, lastAnswered Tick) {
	if now == c.checkSentAt+1 || traffic.HasBacklog {
		c.bytesUpToCheck = traffic.WrittenBytes // Behind a backlog, the check may not have reached the kernel yet.
	}
	switch {
	case c.isProgress(traffic):
		c.progressAt, c.overtakes, c.overtakeFrom = now, 0, now+1
	case c.isCheckInFlight && lastAnswered >= c.overtakeFrom:
		c.overtakes++
		c.overtakeFrom = now
	}
	c.isCongested = c.isCheckInFlight && lastAnswered >= c.checkSentAt+congestedTicks
	c.now, c.traffic = now, traffic
}

// isProgress reports whether bytes have moved since the previous tick that bring the answer to a check nearer.
// One direction can be stuck while the other works, so not all bytes count.
func (c *Connection) isProgress(traffic Traffic) bool {
	previous := c.traffic
	hasNewAcks := traffic.AckedBytes > previous.AckedBytes
	if traffic.HasGap && !hasNewAcks {
		return false // Watch events may still arrive, but no request gets through.
	}
	// Requests after the check do not count: the member acknowledges them even if no response gets through.
	isUploading := c.isCheckInFlight && hasNewAcks && traffic.AckedBytes < c.bytesUpToCheck
	return isUploading || traffic.ReceivedBytes > previous.ReceivedBytes
}

// NeedsCheck reports whether a check is due.
func (c *Connection) NeedsCheck() bool {
	silence := c.now - c.progressAt
	switch {
	case c.isCheckInFlight:
		return false
	case c.hasNewCalls:
		return silence > 0 || c.now-c.checkSentAt >= checkTicks
	}
	return silence >= checkTicks
}

// IsOverdue reports whether the member's other connections should be checked for comparison.
func (c *Connection) IsOverdue() bool { return c.isCheckInFlight && c.overdueTicks() > 0 }

// NeedsSpare reports whether a new connection should be checked too, since all open ones may be stuck together.
func (c *Connection) NeedsSpare() bool { return c.IsOverdue() && c.now-c.overtakeFrom >= spareTicks }

// IsSuspect reports whether new calls should avoid the connection. That costs little, so one overtake is enough.
func (c *Connection) IsSuspect() bool { return c.overtakes > 0 || c.isCongested }

// IsStuck reports whether the connection should be closed.
func (c *Connection) IsStuck() bool {
	return c.overtakes >= stuckOvertakes && c.overdueTicks() >= stuckTicks
}

func (c *Connection) overdueTicks() Tick { return c.now - max(c.checkSentAt, c.progressAt) }
