package plan

// netcd promises protection from overload from this memory limit on, and for up to this many connections.
const (
	supportedMemoryMiB   = 1024
	supportedConnections = 3000
)

// Scope adds conditions under which netcd has known limits. The zero value generates only supported workloads.
type Scope struct {
	SmallMemory bool
	HAProxy     bool
}

// restrict replaces what is out of scope. It draws nothing, so that a seed has the same calls in every scope.
func (s Scope) restrict(c Cluster) Cluster {
	if !s.SmallMemory && c.MemoryMiB > 0 && c.MemoryMiB < supportedMemoryMiB {
		c.MemoryMiB = supportedMemoryMiB
	}
	if !s.HAProxy && c.Path == HAProxy {
		c.Path = TLS
	}
	return c
}

func (g Group) connections() int {
	if g.Connections > 0 {
		return least(g.Connections, g.Clients)
	}
	return g.Clients
}

func (w Workload) connections() (total int) {
	for _, g := range append(ModestGroups(), w.Groups...) {
		total += g.connections()
	}
	return total
}

// limitConnections takes clients from the groups with the most connections until their total is supported.
func (w *Workload) limitConnections() {
	for excess := w.connections() - supportedConnections; excess > 0; excess-- {
		largest := &w.Groups[0]
		for i := range w.Groups {
			if w.Groups[i].connections() > largest.connections() {
				largest = &w.Groups[i]
			}
		}
		largest.Clients--
	}
}
