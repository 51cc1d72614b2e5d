package verdict

import "fmt"

// Kind is a way in which a run can fail.
type Kind string

// tools/workloads/README.md explains each kind.
const (
	Crash          Kind = "crash"
	OutOfMemory    Kind = "out-of-memory"
	Hang           Kind = "hang"
	Leftover       Kind = "leftover"
	DuplicateWrite Kind = "duplicate-write"
	LostWrite      Kind = "lost-write"
	RejectedWrite  Kind = "rejected-write-stored"
	OverdueWrite   Kind = "overdue-write"
	WatchGap       Kind = "watch-gap"
	WatchEnded     Kind = "watch-ended"
	WatchSilent    Kind = "watch-silent"
	ModestError    Kind = "modest-error"
	ModestStall    Kind = "modest-stall"
	LessWork       Kind = "less-work"
)

// isProof reports whether one occurrence shows a fault in netcd, however busy the machine was and whatever etcd does.
func (k Kind) isProof() bool {
	switch k {
	case Crash, OutOfMemory, DuplicateWrite, LostWrite, RejectedWrite, WatchGap:
		return true
	}
	return false
}

// isUsualForEtcd reports whether etcd is known to fail in this way, and makes no promise against it.
func (k Kind) isUsualForEtcd() bool { return k == OutOfMemory || k == RejectedWrite }

// Symptom is one failure in one run.
type Symptom struct {
	Kind   Kind
	Group  string // This is empty for the failure of a member.
	Detail string
}

// ID identifies the symptom in other runs of the same workload, or of a reduced one.
func (s Symptom) ID() string {
	if s.Group == "" {
		return string(s.Kind)
	}
	return fmt.Sprintf("%s/%s", s.Kind, s.Group)
}

func (s Symptom) String() string { return fmt.Sprintf("[%s] %s", s.ID(), s.Detail) }

// Work compares the calls that a group completed in a part of a run with those that its rate allowed.
type Work struct {
	Group, Period      string
	Completed, Offered int
}

// Outcome is the result of one run.
type Outcome struct {
	IsNetcd  bool
	Aborted  bool // A member died or hung, so the run says nothing about the clients.
	PeakMiB  int64
	Symptoms []Symptom
	Doubts   []Symptom // These came close to being symptoms, so the run is no evidence against them.
	Work     []Work

	limitMiB    int64           // The workload's memory limit, or 0 if it has none.
	onlyRefused map[string]bool // By symptom ID, whether every error behind it was a refusal under overload.
}

// Add records a symptom, unless one with the same ID is known.
func (o *Outcome) Add(kind Kind, group, format string, arguments ...any) {
	symptom := Symptom{kind, group, fmt.Sprintf(format, arguments...)}
	if !Contains(o.Symptoms, symptom.ID()) {
		o.Symptoms = append(o.Symptoms, symptom)
	}
}

func (o *Outcome) doubt(kind Kind, group string) {
	o.Doubts = append(o.Doubts, Symptom{Kind: kind, Group: group})
}

// Contains reports whether one of the symptoms has this ID.
func Contains(symptoms []Symptom, id string) bool {
	for _, symptom := range symptoms {
		if symptom.ID() == id {
			return true
		}
	}
	return false
}
