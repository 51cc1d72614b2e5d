package plan

import (
	"reflect"
	"testing"
)

func cluttered() Workload {
	return Workload{
		Cluster: Cluster{Replicated: true, Follower: true, MemoryMiB: 256, Processors: 64, Path: TLS, Auth: true},
		Data:    Data{Keys: 1000, ValueSize: 100, HotSize: 100, Leased: true, Compressible: true},
		Groups: []Group{
			{Name: "a", Call: "list", Clients: 1000, Rate: 1000},
			{Name: "b", Call: "put", Clients: 1000, Size: 100, Gzip: true, Spread: true, Behavior: Paused},
			{Name: "c", Call: "watch-key", Clients: 1, PrevKV: true},
			{Name: "d", Call: "get", Clients: 1, Protocol: JSON},
		},
		Events: []Event{{Kind: Compact}, {Kind: Restart}, {Kind: LoseQuorum}},
	}
}

func TestReduceKeepsOnlyWhatTheFailureNeeds(t *testing.T) {
	runs := 0
	reduced := Reduce(cluttered(), func(w Workload) bool {
		runs++
		if err := w.Validate(); err != nil {
			t.Errorf("a candidate is invalid: %v", err)
		}
		for _, g := range w.Groups {
			if g.Call == "put" && g.Gzip && g.Clients >= 50 && w.Has(Restart) && w.Cluster.MemoryMiB > 0 {
				return true
			}
		}
		return false
	})
	want := Workload{
		Cluster: Cluster{MemoryMiB: 256},
		Groups:  []Group{{Name: "b", Call: "put", Clients: 63, Gzip: true}},
		Events:  []Event{{Kind: Restart}},
	}
	if !reflect.DeepEqual(reduced, want) {
		t.Errorf("got\n%v\nwant\n%v", reduced, want)
	}
	if runs > 25 {
		t.Errorf("the reduction took %d runs", runs)
	}
}

func TestReduceKeepsTheMembersThatAQuorumLossNeeds(t *testing.T) {
	reduced := Reduce(cluttered(), func(w Workload) bool { return w.Has(LoseQuorum) })
	if len(reduced.Groups) != 0 || len(reduced.Events) != 1 || !reduced.Cluster.Replicated {
		t.Errorf("got\n%v", reduced)
	}
}

func TestReduceChangesNothingIfNoCandidateFails(t *testing.T) {
	original := cluttered()
	reduced := Reduce(original, func(Workload) bool { return false })
	if !reflect.DeepEqual(reduced, cluttered()) || !reflect.DeepEqual(original, cluttered()) {
		t.Errorf("got\n%v\nfrom\n%v", reduced, original)
	}
}
