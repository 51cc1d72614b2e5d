// Package verdict decides what went wrong in a run, and how two runs differ. It starts nothing.
package verdict

import (
	"fmt"
	"strings"
	"time"

	"../plan"
)

// Span is a part of a run. Times count from the start of the load.
type Span struct{ From, To time.Duration }

// Call is one call of a modest client.
type Call struct {
	Span
	Error string `json:",omitempty"`
}

// Ledger counts the writes of one client by their outcome.
type Ledger struct{ Acknowledged, Rejected, Unknown int64 }

// Report is what the clients of one group have seen. It is not safe for concurrent use.
type Report struct {
	Group     plan.Group
	Completed []int          // The successful calls in each second.
	Errors    map[string]int // The failed calls by message.
	Longest   time.Duration  // The longest call, whether or not it has ended.
	Calls     []Call         // Every call, if the group is modest.
	Ledgers   []Ledger       // One for each client, if the group writes to the v3 API.
	Watches   []Watch        // One for each client, if the group watches.
	Silent    bool           // The incomplete watches had stopped receiving data.

	open map[int]time.Duration
}

// LedgerKey returns the key that only this client writes.
func LedgerKey(group string, client int) string {
	return fmt.Sprint(plan.LedgerPrefix, group, "/", client)
}

// NewReport returns an empty report.
func NewReport(g plan.Group) Report {
	r := Report{Group: g, Errors: map[string]int{}, open: map[int]time.Duration{}}
	if g.IsWatch() {
		r.Watches = make([]Watch, g.Clients)
	} else if g.Kind().Writes && g.Protocol != plan.V2 {
		r.Ledgers = make([]Ledger, g.Clients)
	}
	return r
}

func (r Report) String() string {
	if !r.Group.IsWatch() {
		return fmt.Sprintf("%s: calls per second %v, longest %.1f s, errors %v",
			r.Group.Name, r.Completed, r.Longest.Seconds(), r.Errors)
	}
	states := map[string]int{}
	for _, watch := range r.Watches {
		if watch.Complete {
			states["complete"]++
		} else if watch.Ended != "" {
			states[watch.Ended]++
		} else {
			states["incomplete"]++
		}
	}
	return fmt.Sprintf("%s: watches %v", r.Group.Name, states)
}

// Begin records that a client starts a call.
func (r *Report) Begin(client int, now time.Duration) { r.open[client] = now }

// End records the result of a client's call.
func (r *Report) End(client int, now time.Duration, err error) {
	ledger, message := r.ledger(client), ""
	if err == nil {
		ledger.Acknowledged++
		second := int(now / time.Second)
		for len(r.Completed) <= second {
			r.Completed = append(r.Completed, 0)
		}
		r.Completed[second]++
	} else if message = err.Error(); isRejection(message) {
		ledger.Rejected++
	} else {
		ledger.Unknown++
	}
	if _, known := r.Errors[message]; err != nil && (known || len(r.Errors) < 20) {
		r.Errors[message]++
	}
	r.close(client, now, message)
}

// Finish records that the calls which are still open have an unknown outcome.
func (r *Report) Finish(now time.Duration, silent bool) {
	r.Silent = silent
	for client := range r.open {
		r.ledger(client).Unknown++
		r.close(client, now, "")
	}
}

func (r *Report) ledger(client int) *Ledger {
	if r.Ledgers == nil {
		return &Ledger{}
	}
	return &r.Ledgers[client]
}

func (r *Report) close(client int, now time.Duration, message string) {
	began := r.open[client]
	delete(r.open, client)
	if now-began > r.Longest {
		r.Longest = now - began
	}
	if r.Group.IsModest() {
		r.Calls = append(r.Calls, Call{Span{began, now}, message})
	}
}

const noSpace, overloaded = "database space exceeded", "too many requests"

// isRejection reports whether an error tells the client that its write did not happen.
func isRejection(message string) bool {
	return containsAny(message, noSpace, overloaded, "request is too large", "permission denied")
}

func containsAny(text string, parts ...string) bool {
	for _, part := range parts {
		if strings.Contains(text, part) {
			return true
		}
	}
	return false
}

// completedIn counts the successful calls in the whole seconds of a span.
func (r Report) completedIn(span Span) (calls int) {
	for second, count := range r.Completed {
		if begin := time.Duration(second) * time.Second; begin >= span.From && begin+time.Second <= span.To {
			calls += count
		}
	}
	return calls
}
