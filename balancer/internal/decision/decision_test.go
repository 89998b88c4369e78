package decision

// Runs the cases of testdata/decisions.json. testdata/README.md describes their format.

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"
)

type testCase struct {
	Name    string
	Policy  string
	Members int
	GoOnly  string
	Steps   []step
}

type step struct {
	Event, Member, Leader, Code string
	Term, Applied, Cluster      uint64
	Learner, Probes             bool
	Ms                          int
	// A null is read as 0, and means no response.
	Took, RTT        []int
	Streams, Surplus []int
	// A route is a member's name, or the list of the members in the rotation.
	Write, Read, List, Stream   any
	Poll                        bool
	Ends, EndsQuiet, EndsRanges []string
}

func TestDecisions(t *testing.T) {
	for _, c := range readCases(t) {
		t.Run(c.Policy+": "+c.Name, func(t *testing.T) {
			rules, ok := Policies[c.Policy]
			if !ok {
				t.Fatalf("unknown policy %q", c.Policy)
			}
			state := New(rules, c.Members)
			for member := range c.Members {
				state.Connected(member)
			}
			for i, step := range c.Steps {
				poll := apply(t, state, step)
				for _, difference := range compare(state, step, poll) {
					t.Errorf("step %d (%s %s): %s", i+1, step.Event, step.Member, difference)
				}
			}
		})
	}
}

func readCases(t *testing.T) []testCase {
	file, err := os.Open("../../testdata/decisions.json")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	decoder := json.NewDecoder(file)
	decoder.DisallowUnknownFields()
	var cases []testCase
	if err := decoder.Decode(&cases); err != nil || len(cases) == 0 {
		t.Fatalf("read %d cases: %v", len(cases), err)
	}
	return cases
}

// apply returns whether the event calls for a poll.
func apply(t *testing.T, state *State, step step) bool {
	member := int(idOf(step.Member)) - 1
	if slices.Contains([]string{"status", "status-fails", "status-times-out"}, step.Event) && !state.members[member].status.inFlight {
		t.Fatalf("the case is malformed: %s of %s, which no poll has asked", step.Event, step.Member)
	}
	switch step.Event {
	case "poll":
		askAll(state, false)
		return false
	case "regular-poll":
		askAll(state, true)
		if got := state.members[0].probe.inFlight; got != step.Probes {
			t.Errorf("at %v, probes is %v, want %v", state.now, got, step.Probes)
		}
		return false
	case "wait":
		return state.Advance(state.now + time.Duration(step.Ms)*time.Millisecond)
	case "rounds":
		for range step.Ms / roundMs {
			playRound(state, step)
		}
		return false
	case "rebalance":
		if got := state.Rebalance(step.Streams); !slices.Equal(got, step.Surplus) {
			t.Errorf("at %v, the surplus is %v, want %v", state.now, got, step.Surplus)
		}
		return false
	case "status":
		return state.Responded(member, statusOf(member, step))
	case "status-fails":
		return state.Failed(member)
	case "status-times-out":
		state.Unanswered(member)
		return false
	case "probe":
		state.ProbeServed(member)
		return false
	case "probe-fails":
		return state.ProbeFailed(member)
	case "connection-lost":
		return state.Disconnected(member)
	case "connection-ready":
		return state.Connected(member)
	case "header":
		return state.SawTerm(step.Term)
	case "call-slow":
		return state.CallSlow(member)
	case "call-fails":
		return state.CallFailed(member, step.Code)
	}
	t.Fatalf("unknown event %q", step.Event)
	return false
}

func askAll(state *State, isRegular bool) {
	state.BeginPoll(isRegular)
	for member := range state.members {
		state.AskStatus(member)
		state.AskProbe(member)
	}
}

const roundMs = 500

func playRound(state *State, step step) {
	if step.RTT == nil {
		step.RTT = step.Took
	}
	askAll(state, false)
	for ms := 1; ms <= roundMs; ms++ {
		state.Advance(state.now + time.Millisecond)
		for member := range state.members {
			if step.RTT[member] == ms {
				state.Responded(member, statusOf(member, step))
			}
			if step.Took[member] == ms && state.members[member].probe.inFlight {
				state.ProbeServed(member)
			}
		}
	}
}

func statusOf(member int, step step) Status {
	return Status{
		ID: uint64(member + 1), ClusterID: 100 + step.Cluster, LeaderID: idOf(step.Leader),
		Term: step.Term, AppliedIndex: step.Applied, IsLearner: step.Learner,
	}
}

// compare describes each way in which the state and its wish for a poll differ from what a step expects.
func compare(state *State, step step, poll bool) (differences []string) {
	check := func(what string, got, want any) {
		if fmt.Sprint(got) != fmt.Sprint(want) {
			differences = append(differences, fmt.Sprintf("%s: got %v, want %v", what, got, want))
		}
	}
	checkRoute := func(what string, kind Kind, want any) {
		if name, ok := want.(string); ok {
			want = []string{name}
		}
		if want != nil {
			check(what, routeOf(state, kind), want)
		}
	}
	checkRoute("write", Write, step.Write)
	checkRoute("read", Read, step.Read)
	checkRoute("list", List, step.List)
	checkRoute("stream", Stream, step.Stream)

	evicted := func(has func(Eviction) bool) (names []string) {
		for member := range state.members {
			if has(state.Eviction(member)) {
				names = append(names, nameOf(member))
			}
		}
		return names
	}
	check("poll", poll, step.Poll)
	check("ends", evicted(func(e Eviction) bool { return e.ActiveStreams }), step.Ends)
	check("endsQuiet", evicted(func(e Eviction) bool { return e.QuietStreams }), step.EndsQuiet)
	check("endsRanges", evicted(func(e Eviction) bool { return e.Ranges }), step.EndsRanges)
	return differences
}

func routeOf(state *State, kind Kind) (names []string) {
	for _, member := range state.Route(kind, slices.Sorted(slices.Values(state.byDistance))) {
		names = append(names, nameOf(member))
	}
	return names
}

func nameOf(member int) string { return fmt.Sprintf("m%d", member+1) }

// idOf returns 2 for "m2", and 0 for no name.
func idOf(name string) (id uint64) {
	fmt.Sscanf(name, "m%d", &id)
	return id
}
