//go:build linux

package main

// The table of faults. Each row injects one fault into real etcd, and counts what the fault costs a direct round-robin client and a
// client of the proxy. trial_test.go runs a row, and injections_test.go has the faults. To compare other builds with this one:
//
//	go test ./cmd/leader-proxy -v -run FaultTable -parallel 4 -builds 1.3.0=/path/to/leader-proxy

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

var (
	otherBuilds = flag.String("builds", "", "further builds of leader-proxy for the table of faults, as NAME=PATH,NAME=PATH")
	testedBuild = flag.String("tested-build", os.Args[0], "path of the build to which the assertions of the table of faults apply")
)

type faultRow struct {
	name                    string
	policy                  string // by default follow-leader
	etcdFlags               []string
	hasTLS, hasLoadBalancer bool
	watches                 int // per route; by default 12

	// The steps of a trial, in their order. Each is optional. Calls are counted during fault, and for some seconds after it returns.
	beforeProxies, beforeClients, beforeCalls, fault, check func(*trial)
	seconds                                                 int

	// isStuck is whether the proxy must report a stuck connection. Otherwise it must report none.
	isStuck bool
	// mayFailCalls lifts the limit on failed calls, for a fault under which the proxy is known to do worse than a direct client.
	mayFailCalls bool
	// isCompacted excuses the watches that the policy has moved, as it may on a busy machine. testdata/decisions.json says when.
	isCompacted bool
}

func (r faultRow) policyName() string { return cmp.Or(r.policy, "follow-leader") }

var faultTable = []faultRow{
	// Stuck connections.
	{name: "busiest connection loses all packets", fault: dropBusiestConnection, seconds: 12, isStuck: true},
	{name: "busiest connection is blocked, nearest-healthy", policy: "nearest-healthy", fault: blockBusiestConnection, seconds: 12, isStuck: true},
	{name: "busiest connection is blocked, round-robin", policy: "round-robin", fault: blockBusiestConnection, seconds: 12, isStuck: true},
	{name: "a connection of watches is blocked, TLS", hasTLS: true, fault: blockWatchConnection, seconds: 8, isStuck: true},
	{name: "all open connections are blocked", fault: blockAllConnections, seconds: 12, isStuck: true},
	{name: "wrong MTU from the leader", fault: loseLargeResponses, seconds: 30, isStuck: true},
	{name: "wrong MTU from the leader, TLS, pick-leader", policy: "pick-leader", hasTLS: true, fault: loseLargeResponses, seconds: 15, isStuck: true},
	{name: "wrong MTU to the leader, writes-to-leader", policy: "writes-to-leader", fault: loseLargeRequests, seconds: 15, isStuck: true},
	{name: "a member hangs behind one load balancer", hasLoadBalancer: true, fault: blockBehindLoadBalancer, seconds: 12, isStuck: true},

	// Delays that must not be taken for a stuck connection.
	{name: "long download on a thin link", fault: downloadOnThinLink, mayFailCalls: true},
	{name: "long upload on a thin link, TLS", hasTLS: true, fault: uploadOnThinLink, mayFailCalls: true},
	{name: "four lists of 5 MB at once", beforeProxies: fillStore, fault: listAtOnce, seconds: 3},
	{name: "leader hangs until an election", fault: hangLeader, seconds: 15},
	{name: "leader's responses take 1.5 s", fault: delayLeader, seconds: 10, check: expectLeaderAvoided},
	{name: "all responses take 1.5 to 2.5 s", fault: delayAllByTurns, check: expectFewMoves},
	{name: "leader defragments", beforeProxies: fillStore, fault: defragmentLeader, seconds: 3},
	{name: "follower pauses with quiet watches, compacted", beforeCalls: compactBehindQuietWatches, fault: pauseFollower, seconds: 2, isCompacted: true},
	{name: "more watches than the limit on streams", etcdFlags: []string{"--max-concurrent-streams", "16"}, watches: 60, seconds: 6},
	{name: "proxy pauses for 4 s", fault: pauseProxies, seconds: 6, mayFailCalls: true},
	{name: "proxy restarts while a snapshot is left unread", beforeProxies: fillStore, beforeCalls: leaveSnapshotUnread, fault: restartProxies, seconds: 8},

	// Membership.
	{name: "endpoints include a learner, but not the leader", beforeProxies: useLearnerWithoutLeader, seconds: 5, check: expectFollowerExcluded},
	{name: "a member of another cluster", beforeClients: makeFollowerForeign, seconds: 5, check: expectFollowerExcluded},
	{name: "restore with the same IDs and term", beforeClients: restoreAll, seconds: 5, check: expectLeaderFound},
	{name: "restore, proxy started before the loss", beforeClients: func(tr *trial) { loseQuorum(tr); restoreOne(tr) }, seconds: 5},
	{name: "restore, proxy started after the loss", beforeProxies: loseQuorum, beforeClients: restoreOne, seconds: 5},
}

// A build is a column of the table.
type build struct {
	name    string
	program string // empty for the direct client
	help    string
}

const callsColumn = "calls"

func TestFaultTable(t *testing.T) {
	t.Parallel()
	builds := readBuilds(t)
	results := make([]map[string]string, len(faultTable))
	t.Cleanup(func() { printTable(builds, results) })
	for i, row := range faultTable {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			lacksPolicy := func(b build) bool { return b.program != "" && !strings.Contains(b.help, row.policyName()) }
			if lacksPolicy(builds[len(builds)-1]) {
				t.Skip("the tested build lacks this policy")
			}
			runTrial(t, row, slices.DeleteFunc(slices.Clone(builds), lacksPolicy), func(cells map[string]string) { results[i] = cells })
		})
	}
}

// readBuilds returns the direct client, the builds that -builds names, and the tested build.
func readBuilds(t *testing.T) []build {
	builds := []build{{name: "direct"}}
	items := strings.FieldsFunc(*otherBuilds, func(r rune) bool { return r == ',' })
	for _, item := range append(items, "tested="+*testedBuild) {
		name, program, _ := strings.Cut(item, "=")
		if _, err := exec.LookPath(program); err != nil {
			t.Fatalf("expected NAME=PATH with the absolute path of a program, found %q: %v", item, err)
		}
		if name == callsColumn || slices.ContainsFunc(builds, func(b build) bool { return b.name == name }) {
			t.Fatalf("-builds: two columns have the name %q", name)
		}
		help := launchBuild(t, program, "--help")
		help.Wait()
		builds = append(builds, build{name: name, program: program, help: help.Output()})
	}
	return builds
}

// printTable prints the rows that have run, in Markdown.
func printTable(builds []build, results []map[string]string) {
	columns := []string{callsColumn}
	for _, b := range builds {
		columns = append(columns, b.name)
	}
	fmt.Printf("\nFailed calls / calls that succeeded after more than %v / watches that were frozen or had ended\n\n", slowCall)
	fmt.Printf("| fault | %s |\n|---|%s\n", strings.Join(columns, " | "), strings.Repeat("---|", len(columns)))
	for i, cells := range results {
		if cells == nil {
			continue
		}
		line := "| " + faultTable[i].name
		for _, column := range columns {
			line += " | " + cmp.Or(cells[column], "-")
		}
		fmt.Println(line, "|")
	}
}
