package plan

import "strings"

// Call is what the generator knows about a kind of call. The package load implements the calls.
type Call struct {
	Name       string
	Weight     int        // The relative frequency with which it is drawn.
	Protocols  []Protocol // The protocols that it can use besides gRPC.
	Writes     bool       // It writes values of the group's size, and is counted in a ledger.
	MaxClients int        // A limit for calls that are expensive in other ways than by their size.
	Response   func(Data) int
}

var (
	gateway      = []Protocol{JSON, Chunked}
	allProtocols = []Protocol{JSON, Chunked, V2}
)

const keyOverhead = 50

func hotBytes(d Data) int   { return d.HotSize }
func bulkBytes(d Data) int  { return d.Keys * (d.ValueSize + keyOverhead) }
func dataBytes(d Data) int  { return hotBytes(d) + bulkBytes(d) }
func keyBytes(d Data) int   { return d.Keys * keyOverhead / 2 }
func leaseBytes(d Data) int { return d.Leases * 12 }
func smallBytes(Data) int   { return SmallKeys * keyOverhead }

// Calls lists every call. The weights follow how common a call is in practice.
var Calls = []Call{
	{Name: "put", Weight: 28, Protocols: allProtocols, Writes: true},
	{Name: "put-and-list", Weight: 8, Protocols: gateway, Writes: true, Response: bulkBytes},
	{Name: "publish", Response: hotBytes},
	{Name: "delete", Weight: 1, Protocols: gateway, MaxClients: 30, Response: smallBytes},
	{Name: "get", Weight: 10, Protocols: allProtocols, Response: hotBytes},
	{Name: "list", Weight: 12, Protocols: allProtocols, Response: bulkBytes},
	{Name: "list-small", Weight: 1, Protocols: gateway, Response: smallBytes},
	{Name: "list-sorted", Weight: 1, Protocols: gateway, Response: bulkBytes},
	{Name: "list-in-txn", Weight: 1, Protocols: gateway, Response: bulkBytes},
	{Name: "list-stream", Weight: 1, Response: bulkBytes},
	{Name: "page", Weight: 1, Protocols: gateway, Response: bulkBytes},
	{Name: "count", Weight: 1, Protocols: gateway, Response: keyBytes},
	{Name: "watch-key", Weight: 8, Response: hotBytes},
	{Name: "watch-prefix", Weight: 8, Response: dataBytes},
	{Name: "watch-history", Weight: 2, Response: dataBytes},
	{Name: "watch-all", Weight: 2, MaxClients: 10, Response: dataBytes},
	{Name: "grant-and-revoke", Weight: 1, Protocols: gateway},
	{Name: "keep-alive", Weight: 1},
	{Name: "lease-keys", Weight: 5, Protocols: gateway, Response: keyBytes},
	{Name: "lease-list", Weight: 2, Protocols: gateway, Response: leaseBytes},
	{Name: "lock", Weight: 1, Protocols: gateway, MaxClients: 300},
	{Name: "elect", Weight: 1, MaxClients: 300},
	{Name: "login", Weight: 1, Protocols: gateway},
	{Name: "manage-users", Weight: 1, Protocols: gateway, MaxClients: 100},
	{Name: "manage-members", Weight: 1, MaxClients: 1},
	{Name: "status", Weight: 1, Protocols: gateway},
	{Name: "hash", Weight: 1, MaxClients: 30, Response: dataBytes},
	{Name: "snapshot", Weight: 1, MaxClients: 30, Response: dataBytes},
}

// Kind returns the description of the group's call, which has no name if the call is unknown.
func (g Group) Kind() Call {
	for _, call := range Calls {
		if call.Name == g.Call {
			return call
		}
	}
	return Call{}
}

// IsWatch reports whether each client keeps one watch open instead of repeating a call.
func (g Group) IsWatch() bool { return strings.HasPrefix(g.Call, "watch-") }

// responseBytes estimates the size of one response.
func (g Group) responseBytes(d Data) int {
	if g.Protocol == V2 {
		d.Keys = d.V2Keys
	}
	if response := g.Kind().Response; response != nil {
		return response(d)
	}
	return 0
}

// RacesWithPurge reports whether the group's first calls may correctly return either all bulk keys or none.
func (w Workload) RacesWithPurge(g Group) bool {
	purged := w.Data
	purged.Keys = 0
	for _, event := range w.Events {
		if event.Kind == Purge && event.At == 0 {
			return g.responseBytes(purged) != g.responseBytes(w.Data)
		}
	}
	return false
}

// CallsPerSecond bounds the load that a group offers after the first call of each of its clients. The bound keeps the
// database small and leaves processor time for the members.
func (g Group) CallsPerSecond(d Data) float64 {
	const writtenBytes, readBytes = 10e6, 20e6
	calls := 500.0
	if g.Clients == 1 {
		calls = 4
	}
	return 1 / (1/calls + float64(g.Size)/writtenBytes + float64(g.responseBytes(d))/readBytes)
}
