package plan

import (
	"fmt"
	"math/rand"
	"sort"
	"time"
)

const (
	largestValue  = 1_570_000 // This fits into the default request limit of 1.5 MiB.
	maxBulkBytes  = 20_000_000
	largeV2Value  = 200_000
	maxV2Bytes    = 100_000_000
	maxGroupBytes = 1_000_000_000 // The most that the calls of one group may have in flight.
)

type dice struct{ *rand.Rand }

func (d dice) chance(percent int) bool { return d.Intn(100) < percent }

// pick draws one of the choices. A choice that is listed twice is twice as likely.
func pick[T any](d dice, choices ...T) T { return choices[d.Intn(len(choices))] }

func least(a, b int) int {
	if a < b {
		return a
	}
	return b
}

// Generate returns the workload of a seed. Features are drawn independently, and each is either absent or extreme.
// A workload has one or two crowds, which exhaust resources, and several single clients, which try odd combinations at
// little cost.
func Generate(seed int64, scope Scope) Workload {
	d := dice{rand.New(rand.NewSource(seed))}
	w := Workload{Seed: seed, Cluster: scope.restrict(drawCluster(d)), Data: drawData(d)}
	for i, crowds := 1, pick(d, 1, 1, 1, 2); i <= crowds; i++ {
		w.add(drawGroup(d, fmt.Sprint("crowd", i), pick(d, 30, 200, 1000, 3000)))
	}
	// Writing many keys takes most of a run's processor time, so few workloads do that unless a crowd reads them.
	if !d.chance(10) && !w.readsBulk() {
		w.Data.Keys = least(w.Data.Keys, 20_000)
	}
	for i, singles := 1, pick(d, 0, 4, 8); i <= singles; i++ {
		w.add(drawGroup(d, fmt.Sprint("single", i), 1))
	}
	w.limitConnections()
	w.Events = drawEvents(d, w.Cluster)
	if d.chance(15) {
		w.Cluster.QuotaMiB = 12 + (3*dataBytes(w.Data)+300*(w.Data.Keys+w.Data.Leases))>>20
	}
	return w
}

func (w Workload) readsBulk() bool {
	for _, g := range w.Groups {
		if g.responseBytes(w.Data) > g.responseBytes(Data{HotSize: w.Data.HotSize, Leases: w.Data.Leases}) {
			return true
		}
	}
	return false
}

func drawCluster(d dice) Cluster {
	replicated := d.chance(20)
	return Cluster{
		Replicated: replicated,
		Follower:   d.chance(50) && replicated,
		MemoryMiB:  pick(d, 256, 256, 256, 256, 512, 1024, 0),
		Processors: pick(d, 0, 0, 0, 1, 8, 64),
		Path:       pick(d, Direct, Direct, Direct, Direct, TLS, HAProxy, HAProxy, Nginx),
		Auth:       d.chance(15),
	}
}

func drawData(d dice) Data {
	keys := pick(d, 5, 1000, 1000, 1000, 20_000, 20_000, 100_000, 100_000, 100_000, 300_000)
	return Data{
		Keys:         keys,
		ValueSize:    least(pick(d, 0, 10_000, largestValue), maxBulkBytes/keys),
		HotSize:      pick(d, 0, 1_000_000, 1_000_000, largestValue),
		Compressible: d.chance(70),
	}
}

func drawCall(d dice) Call {
	var weighted []Call
	for _, call := range Calls {
		for i := 0; i < call.Weight; i++ {
			weighted = append(weighted, call)
		}
	}
	return pick(d, weighted...)
}

func drawGroup(d dice, name string, clients int) Group {
	call := drawCall(d)
	g := Group{Name: name, Call: call.Name, Clients: clients}
	if len(call.Protocols) > 0 && d.chance(25) {
		g.Protocol = pick(d, call.Protocols...)
	}
	if g.Protocol == GRPC && clients > 1 {
		g.Connections = pick(d, 0, 0, 1, 4)
	}
	g.Spread = clients > 1 && d.chance(30)
	if call.Writes {
		g.Size = pick(d, 0, 100, 20_000, 200_000, 1_000_000, 1_000_000, largestValue)
	}
	g.Gzip = d.chance(35)
	g.PrevKV = (g.IsWatch() || g.Call == "delete") && d.chance(60)

	// A single client that is fast and steady would add little to the modest ones.
	if clients == 1 || d.chance(55) {
		switch d.Intn(10) {
		case 0, 1, 2, 3:
			g.Rate = pick(d, 20_000, 100_000, 1_000_000)
		case 4:
			g.Delay = pick(d, 50*time.Millisecond, 300*time.Millisecond)
		case 5, 6, 7:
			g.Behavior = Paused
		case 8:
			g.Behavior = Gone
		case 9:
			g.Behavior = Canceling
		}
	}
	return g
}

// add gives a group the data that its call reads, and limits its clients to what one machine can simulate.
func (w *Workload) add(g Group) {
	records := least(w.Data.Keys, 30_000)
	if g.Clients == 1 {
		records = least(records, 1000)
	}
	switch {
	case g.Call == "lease-keys":
		w.Data.Leased = true
	case g.Call == "lease-list" && w.Data.Leases < records:
		w.Data.Leases = records
	case g.Call == "list" && g.Protocol == V2 && w.Data.V2Keys < records:
		w.Data.V2Keys = records
	case g.Call == "login":
		w.Cluster.Auth = true
	}

	inFlight := maxGroupBytes
	if w.Cluster.MemoryMiB > 0 {
		inFlight = least(inFlight, 2*w.Cluster.MemoryMiB<<20)
	}
	g.Clients = least(g.Clients, inFlight/(1+g.Size+g.responseBytes(w.Data)))
	if limit := g.Kind().MaxClients; limit > 0 {
		g.Clients = least(g.Clients, limit)
	}
	// The manual says that each connection needs memory, and that their number is not limited.
	if w.Cluster.MemoryMiB > 0 && g.Connections == 0 {
		g.Clients = least(g.Clients, 4*w.Cluster.MemoryMiB)
	}
	// The manual also says that v2 keys and their latest events are always in memory, as in etcd. A crowd writes about
	// 80 MB after its first calls, which is too much for a small member.
	if g.Protocol == V2 && g.Clients > 1 && g.Size >= largeV2Value {
		g.Clients = least(g.Clients, maxV2Bytes/g.Size)
		if w.Cluster.MemoryMiB > 0 {
			w.Cluster.MemoryMiB = supportedMemoryMiB
		}
	}
	w.Groups = append(w.Groups, g)
}

func drawEvents(d dice, c Cluster) (events []Event) {
	add := func(percent int, kind EventKind, length time.Duration) {
		if d.chance(percent) {
			events = append(events, Event{kind, time.Duration(d.Intn(7)) * 500 * time.Millisecond, length})
		}
	}
	if d.chance(35) {
		return nil
	}
	add(40, Purge, 0)
	add(60, Compact, 0)
	add(10, Defragment, 0)
	add(10, Snapshot, 0)
	add(30, Restart, 0)
	add(6, Kill, 0)
	add(20, SlowDisk, pick(d, 10*time.Millisecond, 50*time.Millisecond, 200*time.Millisecond))
	if c.Replicated {
		add(50, LoseQuorum, pick(d, 3*time.Second, 13*time.Second, 13*time.Second))
	}
	sort.SliceStable(events, func(i, j int) bool { return events[i].At < events[j].At })
	return events
}
