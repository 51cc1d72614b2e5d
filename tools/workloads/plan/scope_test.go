package plan

import "testing"

func TestTheDefaultScopeReachesTheSupportedSizeAndStaysWithinIt(t *testing.T) {
	reachesBothLimits := false
	for seed := int64(1); seed <= 5000; seed++ {
		w := Generate(seed, Scope{})
		memory := w.Cluster.MemoryMiB
		if memory > 0 && memory < 1024 || w.connections() > 3000 || w.Cluster.Path == HAProxy {
			t.Fatalf("seed %d is not supported:\n%v", seed, w)
		}
		reachesBothLimits = reachesBothLimits || memory == 1024 && w.connections() == 3000
	}
	if !reachesBothLimits {
		t.Error("no workload has 3000 connections and 1 GiB")
	}
}
