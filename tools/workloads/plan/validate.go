package plan

import (
	"errors"
	"fmt"
)

func isOneOf[T comparable](value T, choices ...T) bool {
	return len(without(choices, func(choice T) bool { return choice == value })) < len(choices)
}

// Validate returns an error if the workload cannot be run as it is described, as after a mistake in editing its file.
func (w Workload) Validate() error {
	if !isOneOf(w.Cluster.Path, Direct, TLS, HAProxy, Nginx) {
		return fmt.Errorf("the path %q is unknown", w.Cluster.Path)
	}
	if !w.Cluster.Replicated && (w.Cluster.Follower || w.Has(LoseQuorum)) {
		return errors.New("a follower or a quorum loss needs a replicated cluster")
	}
	if w.Data.ValueSize < 0 || w.Data.HotSize < 0 {
		return errors.New("the sizes of the data must not be negative")
	}
	for _, event := range w.Events {
		if !isOneOf(event.Kind, Compact, Defragment, Snapshot, Purge, Restart, Kill, LoseQuorum, SlowDisk) {
			return fmt.Errorf("the event %q is unknown", event.Kind)
		}
	}
	names := map[string]bool{}
	for _, g := range append(ModestGroups(), w.Groups...) {
		switch {
		case names[g.Name]:
			return fmt.Errorf("two groups are named %q", g.Name)
		case g.Kind().Name == "":
			return fmt.Errorf("the call %q is unknown", g.Call)
		case g.Protocol != GRPC && (!isOneOf(g.Protocol, g.Kind().Protocols...) || g.Connections != 0):
			return fmt.Errorf("%s cannot use %q with this call or with shared connections", g.Name, g.Protocol)
		case !isOneOf(g.Behavior, Steady, Paused, Gone, Canceling):
			return fmt.Errorf("the behavior %q is unknown", g.Behavior)
		case g.Clients < 1 || g.Size < 0:
			return fmt.Errorf("%s needs at least one client, and a size that is not negative", g.Name)
		}
		names[g.Name] = true
	}
	return nil
}
