package plan

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

var all = Scope{SmallMemory: true, HAProxy: true}

func TestASeedDeterminesItsWorkload(t *testing.T) {
	descriptions := map[string]bool{}
	for seed := int64(1); seed <= 200; seed++ {
		if first, second := Generate(seed, all), Generate(seed, all); !reflect.DeepEqual(first, second) {
			t.Fatalf("seed %d gave\n%v\nand\n%v", seed, first, second)
		}
		descriptions[Generate(seed, all).String()] = true
	}
	if len(descriptions) != 200 {
		t.Errorf("200 seeds gave only %d different workloads", len(descriptions))
	}
}

func TestWorkloadsAreValidAndBounded(t *testing.T) {
	for seed := int64(1); seed <= 5000; seed++ {
		w := Generate(seed, all)
		if err := w.Validate(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for _, g := range w.Groups {
			if bytes := g.Clients * (g.Size + g.responseBytes(w.Data)); bytes > maxGroupBytes {
				t.Fatalf("seed %d: %s has %d bytes in flight", seed, g.Name, bytes)
			}
		}
	}
}

func TestEveryFeatureIsDrawn(t *testing.T) {
	var text strings.Builder
	for seed := int64(1); seed <= 500; seed++ {
		text.WriteString(Generate(seed, all).String() + "\n")
	}
	features := []string{
		"members: 3", "follower", "256 MiB", "processor count 64", "quota", "with users", "3000 x", "300000 bulk keys",
		"one connection", "several addresses", "gzip", "prev_kv", "kB/s", "delayed", "1.57 MB", "v2 keys",
		string(TLS), string(HAProxy), string(Nginx), string(Chunked), string(Paused), string(Gone), string(Canceling),
		string(Compact), string(Defragment), string(Purge), string(Restart), string(Kill), string(LoseQuorum),
		string(SlowDisk), string(Snapshot) + " at",
	}
	for _, call := range Calls {
		if call.Weight > 0 {
			features = append(features, " x "+call.Name+",")
		}
	}
	for _, feature := range features {
		if !strings.Contains(text.String(), feature) {
			t.Errorf("no workload has %q", feature)
		}
	}
}

func TestAWorkloadSurvivesJSON(t *testing.T) {
	for seed := int64(1); seed <= 50; seed++ {
		var copied Workload
		text, _ := json.Marshal(Generate(seed, all))
		if err := json.Unmarshal(text, &copied); err != nil || !reflect.DeepEqual(copied, Generate(seed, all)) {
			t.Fatalf("seed %d became %v (%v)", seed, copied, err)
		}
	}
}

func TestMistakesInAWorkloadAreRefused(t *testing.T) {
	for _, w := range []Workload{
		{Groups: []Group{{Name: "a", Call: "putt", Clients: 1}}},
		{Groups: []Group{{Name: "a", Call: "put"}}},
		{Groups: []Group{{Name: "a", Call: "watch-key", Clients: 1, Protocol: V2}}},
		{Groups: []Group{{Name: "reader", Call: "get", Clients: 1}}},
		{Events: []Event{{Kind: LoseQuorum}}},
		{Cluster: Cluster{Path: "Envoy"}},
	} {
		if w.Validate() == nil {
			t.Errorf("this workload was accepted:\n%v", w)
		}
	}
}
