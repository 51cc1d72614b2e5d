package verdict

import "testing"

func netcd(kinds ...Kind) Outcome {
	outcome := etcd(kinds...)
	outcome.IsNetcd = true
	return outcome
}

func etcd(kinds ...Kind) (outcome Outcome) {
	for _, kind := range kinds {
		outcome.Add(kind, "", "")
		outcome.Aborted = outcome.Aborted || kind == OutOfMemory
	}
	return outcome
}

func worked(completed int) Outcome {
	return Outcome{IsNetcd: true, Work: []Work{{"g", "the run", completed, 1000}}}
}

func TestJudge(t *testing.T) {
	stalled, doubtful := netcd(ModestStall), Outcome{Doubts: []Symptom{{Kind: ModestStall}}}
	// The runs alternate between the subject and the reference, and all of them must be needed.
	for name, test := range map[string]struct {
		runs []Outcome
		want string
	}{
		"a good run needs no reference":    {[]Outcome{netcd()}, ""},
		"a proof needs no second run":      {[]Outcome{netcd(DuplicateWrite), etcd()}, "duplicate-write"},
		"etcd does not excuse netcd's OOM": {[]Outcome{netcd(OutOfMemory), etcd(OutOfMemory)}, "out-of-memory"},
		"etcd may run out of memory":       {[]Outcome{etcd(OutOfMemory)}, ""},
		"a stall that repeats":             {[]Outcome{stalled, etcd(), stalled, etcd()}, "modest-stall"},
		"a stall that does not repeat":     {[]Outcome{stalled, etcd(), netcd()}, ""},
		"a stall that etcd also has":       {[]Outcome{stalled, etcd(ModestStall)}, ""},
		"a stall that etcd has once":       {[]Outcome{stalled, etcd(), stalled, etcd(ModestStall)}, ""},
		"a stall that etcd nearly has":     {[]Outcome{stalled, doubtful}, ""},
		"a stall where etcd dies":          {[]Outcome{stalled, etcd(OutOfMemory)}, ""},
		"a leftover where etcd dies": {
			[]Outcome{netcd(Leftover), etcd(OutOfMemory), netcd(Leftover), etcd(OutOfMemory)}, "leftover"},
		"half of the offered work":   {[]Outcome{worked(500)}, ""},
		"half of etcd's work":        {[]Outcome{worked(200), worked(400)}, ""},
		"too little work to compare": {[]Outcome{worked(1), worked(10)}, ""},
		"less work once":             {[]Outcome{worked(100), worked(400), worked(300)}, ""},
		"less work twice":            {[]Outcome{worked(100), worked(400), worked(150), worked(500)}, "less-work/g"},
	} {
		t.Run(name, func(t *testing.T) {
			used := 0
			next := func(parity int) func() (Outcome, error) {
				return func() (Outcome, error) {
					if used++; used > len(test.runs) || used%2 != parity {
						t.Fatalf("run %d was not expected", used)
					}
					return test.runs[used-1], nil
				}
			}
			judgment, err := Judge(4, next(1), next(0))
			if err != nil || ids(judgment.Failures) != test.want || used != len(test.runs) {
				t.Errorf("got %v (%v) after %d runs, want %q", judgment.Failures, err, used, test.want)
			}
		})
	}
}
