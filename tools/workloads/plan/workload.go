// Package plan describes workloads, generates them from seeds and reduces them. It starts nothing.
package plan

import "time"

// Workload is everything that a run needs. In all of its parts, a zero value is the plainest choice.
type Workload struct {
	Seed    int64
	Cluster Cluster
	Data    Data
	Groups  []Group
	Events  []Event `json:",omitempty"`
}

// Cluster describes the members and the path to them. All clients use the first member.
type Cluster struct {
	Replicated bool `json:",omitempty"` // There are three members instead of one.
	Follower   bool `json:",omitempty"` // The first member is not the leader at the start.
	MemoryMiB  int  `json:",omitempty"`
	Processors int  `json:",omitempty"`
	QuotaMiB   int  `json:",omitempty"`
	Path       Path `json:",omitempty"`
	Auth       bool `json:",omitempty"`
}

// Path is the way from a client to its member.
type Path string

// The proxies carry only gRPC, so JSON and v2 clients go around them.
const (
	Direct  Path = ""
	TLS     Path = "TLS"
	HAProxy Path = "HAProxy"
	Nginx   Path = "nginx"
)

// Data is written before the clients start.
type Data struct {
	Keys         int  `json:",omitempty"` // The number of keys under BulkPrefix.
	ValueSize    int  `json:",omitempty"`
	HotSize      int  `json:",omitempty"` // The size of the value of HotKey.
	Compressible bool `json:",omitempty"` // This also applies to the values that clients write.
	Leased       bool `json:",omitempty"` // All keys under BulkPrefix are attached to BulkLease.
	Leases       int  `json:",omitempty"`
	V2Keys       int  `json:",omitempty"`
}

// The layout of the data.
const (
	DataPrefix   = "/data/"
	HotKey       = DataPrefix + "hot"
	BulkPrefix   = DataPrefix + "bulk/"
	SmallPrefix  = "/small/keys/"
	LedgerPrefix = "/writes/" // Each writer has one key here, whose version counts its writes.
	SmallKeys    = 1000
	BulkLease    = 1
	MaxUsers     = 8
)

// Group is a number of clients that all repeat the same call.
type Group struct {
	Name        string
	Call        string
	Clients     int
	Protocol    Protocol      `json:",omitempty"`
	Connections int           `json:",omitempty"` // The clients share so many gRPC connections; 0 gives each its own.
	Spread      bool          `json:",omitempty"` // The connections differ in their address and user.
	Size        int           `json:",omitempty"` // The size of the values that the clients write.
	Gzip        bool          `json:",omitempty"`
	PrevKV      bool          `json:",omitempty"`
	Rate        int           `json:",omitempty"` // The bytes per second of each connection, in each direction.
	Delay       time.Duration `json:",omitempty"` // This is added to each round trip.
	Behavior    Behavior      `json:",omitempty"`
	Interval    time.Duration `json:",omitempty"` // The time between two calls of a modest client.
}

// Protocol is the API that a group uses.
type Protocol string

// JSON requests have a content length, and chunked ones do not.
const (
	GRPC    Protocol = ""
	JSON    Protocol = "JSON"
	Chunked Protocol = "chunked JSON"
	V2      Protocol = "v2"
)

// Behavior is what a client does besides making calls.
type Behavior string

// A paused client resumes after the last event. One that is gone stops in the same way, but never resumes.
const (
	Steady    Behavior = ""
	Paused    Behavior = "paused"
	Gone      Behavior = "gone"
	Canceling Behavior = "canceling"
)

// Event is an operation or a fault. Events happen one after another, and none happens before its time.
type Event struct {
	Kind   EventKind
	At     time.Duration
	Length time.Duration `json:",omitempty"` // The length of a quorum loss, or the delay of each sync.
}

// EventKind says what an event does.
type EventKind string

// A restart is graceful, and a kill is a restart after SIGKILL. Both hit the first member.
const (
	Compact    EventKind = "compaction"
	Defragment EventKind = "defragmentation"
	Snapshot   EventKind = "snapshot"
	Purge      EventKind = "deletion of the bulk keys"
	Restart    EventKind = "restart"
	Kill       EventKind = "kill"
	LoseQuorum EventKind = "quorum loss"
	SlowDisk   EventKind = "slow disk"
)

// Members returns the size of the cluster.
func (c Cluster) Members() int {
	if c.Replicated {
		return 3
	}
	return 1
}

// IsModest reports whether the group is one of those that every workload includes.
func (g Group) IsModest() bool { return g.Interval > 0 }

// IsUnhindered reports whether only the server limits the group's progress.
func (g Group) IsUnhindered() bool { return g.Rate == 0 && g.Behavior == Steady }

// Has reports whether the workload has an event of one of these kinds.
func (w Workload) Has(kinds ...EventKind) bool {
	for _, event := range w.Events {
		for _, kind := range kinds {
			if event.Kind == kind {
				return true
			}
		}
	}
	return false
}

// UsesV2 reports whether the members must serve the v2 API.
func (w Workload) UsesV2() bool {
	for _, group := range w.Groups {
		if group.Protocol == V2 {
			return true
		}
	}
	return false
}

// ModestGroups returns the well-behaved clients that run beside every workload.
func ModestGroups() []Group {
	const often, seldom = 200 * time.Millisecond, time.Second
	return []Group{
		{Name: "small-put", Call: "put", Clients: 1, Size: 100, Interval: often},
		{Name: "medium-put", Call: "put", Clients: 1, Size: 100_000, Interval: seldom},
		{Name: "large-put", Call: "put", Clients: 1, Size: 1_000_000, Interval: 2 * seldom},
		{Name: "small-json-put", Call: "put", Clients: 1, Protocol: JSON, Size: 100, Interval: seldom},
		{Name: "medium-json-put", Call: "put", Clients: 1, Protocol: JSON, Size: 100_000, Interval: seldom},
		{Name: "chunked-json-put", Call: "put", Clients: 1, Protocol: Chunked, Size: 100_000, Interval: seldom},
		{Name: "reader", Call: "get", Clients: 1, Interval: seldom},
		{Name: "lister", Call: "list-small", Clients: 1, Interval: seldom},
		{Name: "deleter", Call: "delete", Clients: 1, Interval: 2 * seldom},
		{Name: "lease-holder", Call: "keep-alive", Clients: 1, Interval: often},
		{Name: "publisher", Call: "publish", Clients: 1, Interval: 3 * seldom},
		{Name: "watcher", Call: "watch-key", Clients: 1, Interval: seldom},
	}
}
