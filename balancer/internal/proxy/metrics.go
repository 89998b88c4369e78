package proxy

// This file counts calls, and writes the proxy's metrics in Prometheus's text format. README.md lists them.
// Labels come only from the flags and from fixed lists, so a client can neither multiply them nor leak a key into them.

import (
	"fmt"
	"io"
	"net/http"
	"sort"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"

	"etcdsim-balancer/internal/decision"
	"etcdsim-balancer/internal/routing"
)

// bucketsSec are the upper bounds of the histogram of durations.
var bucketsSec = [...]float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10}

const lastCode = codes.Unauthenticated

// labelledKinds are the values of the label "kind". In metrics, a list counts as a read.
var labelledKinds = []decision.Kind{decision.Read, decision.Write, decision.Stream}

// callMetrics counts the calls that have ended, by kind.
type callMetrics [decision.Kinds]struct {
	byCode   [lastCode + 1]atomic.Uint64
	byBucket [len(bucketsSec) + 1]atomic.Uint64
	totalUs  atomic.Int64
}

func (m *callMetrics) record(kind decision.Kind, code codes.Code, duration time.Duration) {
	if code > lastCode {
		code = codes.Unknown
	}
	m[kind].byCode[code].Add(1)
	m[kind].byBucket[sort.SearchFloat64s(bucketsSec[:], duration.Seconds())].Add(1)
	m[kind].totalUs.Add(duration.Microseconds())
}

// ServeMetrics responds to a scrape.
func (p *Proxy) ServeMetrics(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	info := declare(w, "info", "gauge", "Always 1. The label names the policy.")
	fmt.Fprintf(w, "%s{policy=%q} 1\n", info, p.config.Policy)
	build := declare(w, "build_info", "gauge", "Always 1. The label names the version.")
	fmt.Fprintf(w, "%s{version=%q} 1\n", build, Version)
	p.calls.writeCounts(w)
	p.calls.writeDurations(w)

	members, polls := routing.Report(p.config.Policy, p.config.Addresses)
	fmt.Fprintln(w, declare(w, "polls_total", "counter", "Times that the members were asked who leads."), polls)
	writeMembers(w, members)
}

// declare writes the comments that precede a metric's samples, and returns its full name.
func declare(w io.Writer, name, metricType, help string) string {
	name = "leader_proxy_" + name
	fmt.Fprintf(w, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, metricType)
	return name
}

func (m *callMetrics) writeCounts(w io.Writer) {
	name := declare(w, "calls_total", "counter", "Calls that have ended, by kind and gRPC status code.")
	for _, kind := range labelledKinds {
		for code := range lastCode + 1 {
			if count := m[kind].byCode[code].Load(); count > 0 || code == codes.OK {
				fmt.Fprintf(w, "%s{kind=%q,code=%q} %d\n", name, kind, code, count)
			}
		}
	}
}

func (m *callMetrics) writeDurations(w io.Writer) {
	name := declare(w, "call_duration_seconds", "histogram", "Time from the arrival of a read or write to its end.")
	for _, kind := range []decision.Kind{decision.Read, decision.Write} {
		var count uint64
		for i := range m[kind].byBucket {
			count += m[kind].byBucket[i].Load()
			bound := "+Inf"
			if i < len(bucketsSec) {
				bound = fmt.Sprint(bucketsSec[i])
			}
			fmt.Fprintf(w, "%s_bucket{kind=%q,le=%q} %d\n", name, kind, bound, count)
		}
		fmt.Fprintf(w, "%s_sum{kind=%q} %g\n", name, kind, float64(m[kind].totalUs.Load())/1e6)
		fmt.Fprintf(w, "%s_count{kind=%q} %d\n", name, kind, count)
	}
}

var memberMetrics = []struct {
	name, metricType, help string
	value                  func(routing.MemberReport) uint64
}{
	{"member_connected", "gauge", "1 if the connection to the member is ready.",
		func(m routing.MemberReport) uint64 { return oneIf(m.Connected) }},
	{"member_in_rotation", "gauge", "1 if round robin includes the member.",
		func(m routing.MemberReport) uint64 { return oneIf(m.InRotation) }},
	{"member_is_leader", "gauge", "1 if the proxy takes the member for the leader.",
		func(m routing.MemberReport) uint64 { return oneIf(m.IsLeader) }},
	{"member_streams", "gauge", "Open watch and keep-alive streams.",
		func(m routing.MemberReport) uint64 { return m.OpenStreams }},
	{"member_streams_moved_total", "counter", "Streams that were ended so that they move to another member.",
		func(m routing.MemberReport) uint64 { return m.MovedStreams }},
	{"member_ranges_moved_total", "counter", "Range calls that were ended because the member had stalled.",
		func(m routing.MemberReport) uint64 { return m.MovedRanges }},
}

func writeMembers(w io.Writer, members []routing.MemberReport) {
	for _, metric := range memberMetrics {
		name := declare(w, metric.name, metric.metricType, metric.help)
		for _, member := range members {
			fmt.Fprintf(w, "%s{member=%q} %d\n", name, member.Address, metric.value(member))
		}
	}
	name := declare(w, "member_condition", "gauge", "1 for the condition that the member is in.")
	for _, member := range members {
		for condition := range decision.Conditions {
			fmt.Fprintf(w, "%s{member=%q,condition=%q} %d\n", name, member.Address, condition, oneIf(condition == member.Condition))
		}
	}
	name = declare(w, "member_stuck_connections_total", "counter", "Connections that were closed as stuck, by what they carried.")
	for _, member := range members {
		for _, purpose := range routing.Purposes {
			fmt.Fprintf(w, "%s{member=%q,purpose=%q} %d\n", name, member.Address, purpose, member.StuckConnections[purpose])
		}
	}
	name = declare(w, "member_calls_total", "counter", "Calls that were sent to the member, by kind.")
	for _, member := range members {
		member.Calls[decision.Read] += member.Calls[decision.List]
		for _, kind := range labelledKinds {
			fmt.Fprintf(w, "%s{member=%q,kind=%q} %d\n", name, member.Address, kind, member.Calls[kind])
		}
	}
}

func oneIf(condition bool) uint64 {
	if condition {
		return 1
	}
	return 0
}
