package verdict

import (
	"errors"
	"testing"
	"time"

	"../plan"
)

func failing(limitMiB int, messages ...string) Outcome {
	evidence := Evidence{Workload: plan.Workload{Cluster: plan.Cluster{MemoryMiB: limitMiB}}, Length: 8 * time.Second}
	for _, group := range []plan.Group{plan.ModestGroups()[0], {Name: "g", Call: "put", Clients: 100}} {
		report := NewReport(group)
		for _, message := range messages {
			report.Begin(0, 0)
			report.End(0, time.Millisecond, errors.New(message))
		}
		evidence.Reports = append(evidence.Reports, report)
	}
	outcome := netcd()
	outcome.Check(evidence)
	return outcome
}

func TestACleanRefusalPassesOnlyIfTheReferenceExceedsTheSameLimit(t *testing.T) {
	const refused, broken = "etcdserver: too many requests", "connection reset"
	for name, test := range map[string]struct {
		subject      Outcome
		referenceMiB int64
		failures     int
	}{
		"the reference needs more":  {failing(1024, refused, refused), 1025, 0},
		"the reference fits":        {failing(1024, refused), 1024, 2},
		"there is no limit":         {failing(0, refused), 4000, 2},
		"another error comes first": {failing(1024, broken, refused), 4000, 2},
		"another error comes last":  {failing(1024, refused, broken), 4000, 2},
		"nothing was refused":       {failing(1024), 4000, 1},
	} {
		reference := worked(1000)
		reference.PeakMiB = test.referenceMiB
		if got := Differences(test.subject, reference); len(got) != test.failures {
			t.Errorf("%s: got %v, want %d failures", name, got, test.failures)
		}
	}
}
