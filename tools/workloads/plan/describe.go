package plan

import (
	"fmt"
	"strings"
)

// phrase is a comma-separated list of the features that are present.
type phrase []string

func (p *phrase) add(present bool, format string, arguments ...any) {
	if present {
		*p = append(*p, fmt.Sprintf(format, arguments...))
	}
}

func (p phrase) String() string { return strings.Join(p, ", ") }

func size(bytes int) string {
	switch {
	case bytes >= 1e6:
		return fmt.Sprintf("%.3g MB", float64(bytes)/1e6)
	case bytes >= 1e3:
		return fmt.Sprintf("%.3g kB", float64(bytes)/1e3)
	}
	return fmt.Sprintf("%d B", bytes)
}

// String describes the workload in indented lines.
func (w Workload) String() string {
	lines := []string{"members: " + w.Cluster.String(), "data: " + w.Data.String()}
	for _, group := range w.Groups {
		lines = append(lines, group.Name+": "+group.String())
	}
	var events phrase
	for _, event := range w.Events {
		events.add(event.Length == 0, "%s at %v", event.Kind, event.At)
		events.add(event.Length != 0, "%s (%v) at %v", event.Kind, event.Length, event.At)
	}
	if len(events) > 0 {
		lines = append(lines, "events: "+events.String())
	}
	return "    " + strings.Join(lines, "\n    ")
}

func (c Cluster) String() string {
	p := phrase{fmt.Sprint(c.Members())}
	p.add(c.Follower, "clients at a follower")
	p.add(c.MemoryMiB > 0, "%d MiB", c.MemoryMiB)
	p.add(c.Processors > 0, "processor count %d", c.Processors)
	p.add(c.QuotaMiB > 0, "quota of %d MiB", c.QuotaMiB)
	p.add(c.Path != Direct, "through %s", c.Path)
	p.add(c.Auth, "with users")
	return p.String()
}

func (d Data) String() string {
	p := phrase{"hot key of " + size(d.HotSize)}
	p.add(d.Keys > 0, "%d bulk keys of %s", d.Keys, size(d.ValueSize))
	p.add(d.Leased, "all on one lease")
	p.add(d.Leases > 0, "%d leases", d.Leases)
	p.add(d.V2Keys > 0, "%d v2 keys", d.V2Keys)
	p.add(d.Compressible, "compressible")
	return p.String()
}

func (g Group) String() string {
	p := phrase{fmt.Sprintf("%d x %s", g.Clients, g.Call)}
	p.add(g.Kind().Writes, "values of %s", size(g.Size))
	p.add(g.Protocol != GRPC, "%s", g.Protocol)
	p.add(g.Connections == 1, "one connection")
	p.add(g.Connections > 1, "%d connections", g.Connections)
	p.add(g.Spread, "several addresses and users")
	p.add(g.Gzip, "gzip")
	p.add(g.PrevKV, "prev_kv")
	p.add(g.Rate > 0, "%s/s", size(g.Rate))
	p.add(g.Delay > 0, "delayed by %v", g.Delay)
	p.add(g.Behavior != Steady, "%s", g.Behavior)
	return p.String()
}
