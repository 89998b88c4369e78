package decision

// These tests cover restored and foreign clusters, which the simulator does not have.

import (
	"strings"
	"testing"
)

func TestWhichClusterIsFollowed(t *testing.T) {
	// An event is a member's number and what happens to it: "1A" responds as a member of cluster A that knows a leader, "1a" knows
	// no leader, "1-" stops, and "1?" leaves a Status call unanswered.
	for _, c := range []struct {
		name, events string
		want         byte
	}{
		{"started before the loss", "1A 2A 3A 1- 2- 3a 1B 3- 1B", 'B'},
		{"started after the loss", "3a 1B 3a 3- 1B", 'B'},
		{"started after the restore", "1B 3a 3- 1B", 'B'},
		{"two survivors outnumber the restored member", "1B 4a 5a 1B", 'A'},
		{"two survivors stop", "1B 4a 5a 1B 4- 5- 1B", 'B'},
		{"two survivors return for a while", "4a 5a 1B 4- 5- 1B 4a 5a 4- 5- 1B", 'B'},
		{"a lost member still looks connected", "1A 2A 3A 1- 2? 3a 1B 2- 3- 1B", 'B'},
		{"an outvoted member is restored", "1A 2A 3B 1- 2a 3- 3C 2- 3C", 'C'},
		{"a survivor stays out while the restored cluster is down", "1B 3a 1- 3a", 'B'},
		{"an outvoted member stays out", "1A 2A 3B 1- 2a 3B 2- 3B", 'A'},
		{"an outvoted member restarts", "1A 2A 3B 1- 2- 3- 3B", 'A'},
		{"an outvoted member had responded first", "3B 1A 2a 1- 2- 3B", 'A'},
		{"a member is outvoted after an election", "1a 2a 3B 1A 1- 2- 3B", 'A'},
	} {
		t.Run(c.name, func(t *testing.T) {
			for policy, rules := range Policies {
				state := New(rules, 5)
				for event := range strings.FieldsSeq(c.events) {
					applyClusterEvent(state, int(event[0]-'1'), event[1:])
				}
				if got := byte(state.ClusterID()); got != c.want {
					t.Errorf("%s follows cluster %c, want %c", policy, got, c.want)
				}
			}
		})
	}
}

func applyClusterEvent(state *State, member int, event string) {
	switch cluster := strings.ToUpper(event); event {
	case "-":
		state.Disconnected(member)
	case "?":
		state.Unanswered(member)
	default:
		status := Status{ID: uint64(member + 1), ClusterID: uint64(cluster[0]), Term: 2}
		if event == cluster {
			status.LeaderID = status.ID
		}
		state.Connected(member)
		state.Responded(member, status)
	}
}
