package decision

// Runs the cases of testdata/decisions.json. testdata/README.md describes their format.

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"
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
	Term, Applied               uint64
	// A route is a member's name, or the list of the members in the rotation.
	Write, Read, Stream any
	Poll                bool
	Ends                []string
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
				reaction := apply(t, state, step)
				for _, difference := range compare(state, step, reaction) {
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

func apply(t *testing.T, state *State, step step) Reaction {
	member := int(idOf(step.Member)) - 1
	if slices.Contains([]string{"status", "status-fails", "status-times-out"}, step.Event) && !state.members[member].asking {
		t.Fatalf("the case is malformed: %s of %s, which no poll has asked", step.Event, step.Member)
	}
	switch step.Event {
	case "poll":
		for member := range state.members {
			state.Ask(member)
		}
		return Reaction{}
	case "status":
		status := Status{ID: idOf(step.Member), LeaderID: idOf(step.Leader), Term: step.Term, AppliedIndex: step.Applied}
		return state.Responded(member, status)
	case "status-fails":
		return state.Failed(member)
	case "status-times-out":
		return state.TimedOut(member)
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
	return Reaction{}
}

// compare describes each way in which the state and the reaction differ from what a step expects.
func compare(state *State, step step, reaction Reaction) (differences []string) {
	check := func(what string, got, want any) {
		if fmt.Sprint(got) != fmt.Sprint(want) {
			differences = append(differences, fmt.Sprintf("%s: got %v, want %v", what, got, want))
		}
	}
	checkRoute := func(what string, kind Kind, want any) {
		if want != nil {
			check(what, routeOf(state, kind), want)
		}
	}
	checkRoute("write", Write, step.Write)
	checkRoute("read", Read, step.Read)
	checkRoute("stream", Stream, step.Stream)

	var ended []string
	if reaction.EndStreams {
		ended = append(ended, step.Member)
	}
	check("poll", reaction.Poll, step.Poll)
	check("ends", ended, step.Ends)
	return differences
}

func routeOf(state *State, kind Kind) any {
	if member, ok := state.Target(kind); ok {
		return nameOf(member)
	}
	var rotation []string
	for member := range state.members {
		if state.InRotation(member) {
			rotation = append(rotation, nameOf(member))
		}
	}
	return rotation
}

func nameOf(member int) string { return fmt.Sprintf("m%d", member+1) }

// idOf returns 2 for "m2", and 0 for no name.
func idOf(name string) (id uint64) {
	fmt.Sscanf(name, "m%d", &id)
	return id
}
