package load

import (
	"testing"

	"../plan"
)

func TestEveryPlannedCallIsImplemented(t *testing.T) {
	implemented := 0
	for _, call := range plan.Calls {
		if calls[call.Name] != nil {
			implemented++
		} else if !(plan.Group{Call: call.Name}).IsWatch() {
			t.Errorf("%s is not implemented", call.Name)
		}
	}
	if implemented != len(calls) {
		t.Errorf("%d calls are implemented, but only %d of them are planned", len(calls), implemented)
	}
}
