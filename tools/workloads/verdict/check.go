package verdict

import (
	"strings"
	"time"

	"../plan"
)

// Each time limit has a lower one, which the reference must keep. Noise rarely spans the distance between them.
const (
	stallTime, doubtfulStallTime = 5 * time.Second, 2500 * time.Millisecond

	// Both servers answer a write within 7 seconds, if only with a timeout.
	overdueTime, doubtfulOverdueTime = 11 * time.Second, 9 * time.Second
)

// Evidence is what a run has recorded.
type Evidence struct {
	Workload       plan.Workload
	Reports        []Report
	Length         time.Duration      // The time from the start to the stop of the load.
	Outages        []Span             // No client can expect service in these spans.
	Versions       []map[string]int64 // The final versions of the ledger keys, as each member reports them.
	PurgeRevision  int64              // The revision that deleted the bulk keys, if one did.
	LastRevision   int64              // The revision by which the hot key was deleted after the stop, if it was.
	LastHotVersion int64              // The version of the hot key before that deletion, if it is known.
}

// Check adds everything to the outcome that the clients' reports reveal.
func (o *Outcome) Check(e Evidence) {
	o.limitMiB = int64(e.Workload.Cluster.MemoryMiB)
	for _, report := range e.Reports {
		for _, versions := range e.Versions {
			o.checkLedgers(report, versions, hiddenRetries(e.Workload, report.Group))
		}
		o.checkWatches(report, e)
		o.checkModestCalls(report, e)
		if g := report.Group; g.IsUnhindered() && !g.IsWatch() {
			o.checkWriteTime(report, e)
			o.measureWork(report, e)
		}
	}
}

// hiddenRetries returns how many writes of a client may be sent again without its knowledge. When HAProxy loses its
// member, it can report forwarded calls as REFUSED_STREAM, and the gRPC library then repeats them.
func hiddenRetries(w plan.Workload, g plan.Group) (retries int64) {
	for _, event := range w.Events {
		stopsMember := event.Kind == plan.Restart || event.Kind == plan.Kill
		if stopsMember && w.Cluster.Path == plan.HAProxy && g.Protocol == plan.GRPC {
			retries++
		}
	}
	return retries
}

func (o *Outcome) checkLedgers(r Report, versions map[string]int64, retries int64) {
	for client, ledger := range r.Ledgers {
		ledger.Unknown += retries
		key := LedgerKey(r.Group.Name, client)
		var kind Kind
		switch applied := versions[key]; {
		case applied < ledger.Acknowledged:
			kind = LostWrite
		case applied > ledger.Acknowledged+ledger.Unknown+ledger.Rejected:
			kind = DuplicateWrite
		case applied > ledger.Acknowledged+ledger.Unknown:
			kind = RejectedWrite
		default:
			continue
		}
		o.Add(kind, r.Group.Name, "%s has version %d after %d acknowledged, %d rejected and %d uncertain writes",
			key, versions[key], ledger.Acknowledged, ledger.Rejected, ledger.Unknown)
	}
}

func (o *Outcome) checkWatches(r Report, e Evidence) {
	g := r.Group
	// A compaction may end a watch that reads old revisions, follows a flood or must resume after a restart.
	mayLag := g.Call == "watch-history" || g.Call == "watch-all" || e.Workload.Has(plan.Restart, plan.Kill)
	for client, watch := range r.Watches {
		mustSeePurge := g.Call != "watch-key" && e.PurgeRevision > watch.Since
		switch {
		case watch.Flaw != "":
			o.Add(WatchGap, g.Name, "watcher %d: %s", client, watch.Flaw)
		case watch.Complete && mustSeePurge && watch.Deletions != e.Workload.Data.Keys:
			o.Add(WatchGap, g.Name, "watcher %d saw %d of %d deletions", client, watch.Deletions, e.Workload.Data.Keys)
		case watch.Complete && watch.HotVersion > 0 && watch.HotVersion < e.LastHotVersion:
			o.Add(WatchGap, g.Name, "watcher %d missed version %d of %s", client, e.LastHotVersion, plan.HotKey)
		case watch.Complete || g.Behavior == plan.Gone:
		case mayLag && strings.Contains(watch.Ended, "compacted"):
		case watch.Ended != "":
			o.Add(WatchEnded, g.Name, "watcher %d: %s", client, watch.Ended)
			o.noteCause(WatchEnded, g.Name, watch.Ended)
		case r.Silent && e.LastRevision > watch.Since:
			o.Add(WatchSilent, g.Name, "watcher %d stopped receiving data before the last event", client)
		default:
			o.doubt(WatchSilent, g.Name)
		}
	}
}

func (o *Outcome) checkModestCalls(r Report, e Evidence) {
	for _, call := range r.Calls {
		excused := time.Duration(0)
		for _, outage := range e.Outages {
			excused += call.overlap(outage)
		}
		// Both servers refuse calls when the quota is reached, and calls that overlap a change of the users.
		hasCause := e.Workload.Cluster.QuotaMiB > 0 && strings.Contains(call.Error, noSpace) ||
			strings.Contains(call.Error, "revision of auth store is old")
		if call.Error != "" && excused == 0 && !hasCause {
			o.Add(ModestError, r.Group.Name, "a call at %.1f s failed: %s", call.From.Seconds(), call.Error)
			o.noteCause(ModestError, r.Group.Name, call.Error)
		}

		waited := call.To - call.From - excused
		if waited >= stallTime {
			o.Add(ModestStall, r.Group.Name, "a call at %.1f s waited for %.1f s",
				call.From.Seconds(), waited.Seconds())
		}
		// A server that refuses a call has not shown that it could have served it.
		if waited >= doubtfulStallTime || call.Error != "" && excused == 0 {
			o.doubt(ModestStall, r.Group.Name)
			o.doubt(ModestError, r.Group.Name)
		}
	}
}

func (s Span) overlap(other Span) time.Duration {
	if other.From > s.From {
		s.From = other.From
	}
	if other.To < s.To {
		s.To = other.To
	}
	if s.To < s.From {
		return 0
	}
	return s.To - s.From
}

func (o *Outcome) checkWriteTime(r Report, e Evidence) {
	// During a restart, a call waits in the client for a connection.
	if r.Group.Call != "put" || r.Group.Delay > 0 || e.Workload.Has(plan.Restart, plan.Kill) {
		return
	}
	if r.Longest >= overdueTime {
		o.Add(OverdueWrite, r.Group.Name, "a put had no response for %.1f s", r.Longest.Seconds())
	} else if r.Longest >= doubtfulOverdueTime {
		o.doubt(OverdueWrite, r.Group.Name)
	}
}

// measureWork also measures the second half alone, because a good start can hide a collapse after an event.
func (o *Outcome) measureWork(r Report, e Evidence) {
	// With a quota, the work depends on the layout of the database, and with an outage on the length of that.
	g := r.Group
	if g.Clients == 1 || len(e.Outages) > 0 || e.Workload.Cluster.QuotaMiB > 0 && g.Kind().Writes {
		return
	}
	if e.Workload.RacesWithPurge(g) {
		return
	}
	for message := range r.Errors {
		o.noteCause(LessWork, g.Name, message)
	}
	length := e.Length.Truncate(time.Second)
	offered := g.Clients + int(g.CallsPerSecond(e.Workload.Data)*length.Seconds())
	whole, late := r.completedIn(Span{0, length}), r.completedIn(Span{length - 4*time.Second, length})
	o.Work = append(o.Work, Work{g.Name, "the run", whole, offered})

	// A group that has kept to its rate completes little at the end, where one that lagged catches up.
	if whole < offered*3/4 {
		o.Work = append(o.Work, Work{g.Name, "its last 4 s", late, int(4 * g.CallsPerSecond(e.Workload.Data))})
	}
}
