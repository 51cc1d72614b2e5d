package verdict

import (
	"errors"
	"strings"
	"testing"
	"time"

	"../plan"
)

func ids(symptoms []Symptom) string {
	var all []string
	for _, symptom := range symptoms {
		all = append(all, symptom.ID())
	}
	return strings.Join(all, " ")
}

func expect(t *testing.T, e Evidence, want string) {
	t.Helper()
	var outcome Outcome
	if outcome.Check(e); ids(outcome.Symptoms) != want {
		t.Errorf("got %v, want %q", outcome.Symptoms, want)
	}
}

func TestLedgers(t *testing.T) {
	timeout := errors.New("etcdserver: request timed out")
	full := errors.New("etcdserver: mvcc: database space exceeded")
	for name, test := range map[string]struct {
		results []error
		isOpen  bool
		version int64
		want    string
	}{
		"each write applied once":      {[]error{nil, nil}, false, 2, ""},
		"a duplicate":                  {[]error{nil, nil}, false, 3, "duplicate-write/g"},
		"a lost write":                 {[]error{nil, nil}, false, 1, "lost-write/g"},
		"a lost key":                   {[]error{nil}, false, 0, "lost-write/g"},
		"a timeout that was applied":   {[]error{nil, timeout}, false, 2, ""},
		"a timeout that was not":       {[]error{nil, timeout}, false, 1, ""},
		"a timeout applied twice":      {[]error{nil, timeout}, false, 3, "duplicate-write/g"},
		"a rejection that was applied": {[]error{nil, full}, false, 2, "rejected-write-stored/g"},
		"an open call applied once":    {nil, true, 1, ""},
		"an open call applied twice":   {nil, true, 2, "duplicate-write/g"},
	} {
		t.Run(name, func(t *testing.T) {
			report := NewReport(plan.Group{Name: "g", Call: "put", Clients: 2})
			for _, result := range test.results {
				report.Begin(1, 0)
				report.End(1, 0, result)
			}
			if test.isOpen {
				report.Begin(1, 0)
			}
			report.Finish(0, false)
			versions := []map[string]int64{{LedgerKey("g", 1): test.version}}
			expect(t, Evidence{Reports: []Report{report}, Versions: versions}, test.want)
		})
	}
}

func TestOnlyHAProxyMayRepeatOneWriteWhenItsMemberStops(t *testing.T) {
	written := func(path plan.Path, protocol plan.Protocol, event plan.EventKind, version int64) Evidence {
		return Evidence{
			Workload: plan.Workload{Cluster: plan.Cluster{Path: path}, Events: []plan.Event{{Kind: event}}},
			Reports: []Report{{
				Group:   plan.Group{Name: "g", Call: "put", Clients: 1, Protocol: protocol},
				Ledgers: []Ledger{{Acknowledged: 1}},
			}},
			Versions: []map[string]int64{{LedgerKey("g", 0): version}},
		}
	}
	expect(t, written(plan.HAProxy, plan.GRPC, plan.Kill, 2), "")
	expect(t, written(plan.HAProxy, plan.GRPC, plan.Kill, 0), "lost-write/g")
	expect(t, written(plan.HAProxy, plan.GRPC, plan.Kill, 3), "duplicate-write/g")
	expect(t, written(plan.HAProxy, plan.GRPC, plan.Compact, 2), "duplicate-write/g")
	expect(t, written(plan.HAProxy, plan.JSON, plan.Kill, 2), "duplicate-write/g")
	expect(t, written(plan.Direct, plan.GRPC, plan.Kill, 2), "duplicate-write/g")
}

func TestWatchEvents(t *testing.T) {
	type event struct {
		key               string
		revision, version int64
	}
	const hot = plan.HotKey
	first, second, third, last := event{hot, 11, 2}, event{hot, 12, 3}, event{hot, 13, 4}, event{hot, 30, 0}
	deleteA, deleteB := event{plan.BulkPrefix + "a", 20, 0}, event{plan.BulkPrefix + "b", 20, 0}
	for name, test := range map[string]struct {
		events []event
		want   string
	}{
		"all events":              {[]event{first, second, third, deleteA, deleteB, last}, ""},
		"a missed event":          {[]event{first, third, deleteA, deleteB, last}, "watch-gap/g"},
		"a missed first event":    {[]event{second, third, deleteA, deleteB, last}, "watch-gap/g"},
		"a missed final put":      {[]event{first, second, deleteA, deleteB, last}, "watch-gap/g"},
		"a repeated event":        {[]event{first, first, second, third, deleteA, deleteB, last}, "watch-gap/g"},
		"revisions out of order":  {[]event{first, second, deleteA, deleteB, third, last}, "watch-gap/g"},
		"a part of one revision":  {[]event{first, second, third, deleteA, last}, "watch-gap/g"},
		"silence before the last": {[]event{first, second, third}, "watch-silent/g"},
	} {
		t.Run(name, func(t *testing.T) {
			checker := NewWatchChecker()
			checker.Since = 10
			checker.Expect(hot, 1)
			for _, e := range test.events {
				checker.See(e.key, e.revision, e.version)
			}
			group := plan.Group{Name: "g", Call: "watch-prefix"}
			report := Report{Group: group, Watches: []Watch{checker.Watch}, Silent: true}
			expect(t, Evidence{
				Workload: plan.Workload{Data: plan.Data{Keys: 2}}, Reports: []Report{report}, PurgeRevision: 20,
				LastRevision: 30, LastHotVersion: 4,
			}, test.want)
		})
	}
}

func TestAWatchThatOpenedAfterTheLastEventNeedNotDeliverIt(t *testing.T) {
	for since, want := range map[int64]string{0: "watch-silent/g", 29: "watch-silent/g", 30: ""} {
		group := plan.Group{Name: "g", Call: "watch-key"}
		report := Report{Group: group, Watches: []Watch{{Since: since}}, Silent: true}
		expect(t, Evidence{Reports: []Report{report}, LastRevision: 30}, want)
	}
}

func TestOnlyAWatchThatMayLagMayBeCompacted(t *testing.T) {
	ended := func(call, message string) Evidence {
		group := plan.Group{Name: "g", Call: call}
		return Evidence{Reports: []Report{{Group: group, Watches: []Watch{{Ended: message}}}}}
	}
	expect(t, ended("watch-prefix", "required revision has been compacted"), "watch-ended/g")
	expect(t, ended("watch-history", "required revision has been compacted"), "")
	expect(t, ended("watch-history", "context canceled"), "watch-ended/g")
}

func TestAnOutageExcusesOnlyTheCallsThatItCovers(t *testing.T) {
	call := func(from, to time.Duration, message string) Evidence {
		calls := []Call{{Span{from * time.Second, to * time.Second}, message}}
		return Evidence{
			Reports: []Report{{Group: plan.Group{Name: "g", Call: "get", Clients: 1}, Calls: calls}},
			Outages: []Span{{10 * time.Second, 20 * time.Second}},
		}
	}
	expect(t, call(1, 2, ""), "")
	expect(t, call(1, 2, "too many requests"), "modest-error/g")
	expect(t, call(1, 7, ""), "modest-stall/g")
	expect(t, call(9, 16, "request timed out"), "")
	expect(t, call(9, 26, ""), "modest-stall/g")
}

func TestAPutWithoutAResponseIsOverdue(t *testing.T) {
	report := NewReport(plan.Group{Name: "g", Call: "put", Clients: 1})
	report.Begin(0, time.Second)
	report.Finish(13*time.Second, false)
	expect(t, Evidence{Reports: []Report{report}}, "overdue-write/g")
}

func TestWorkIsNotComparedIfItRacesWithTheDeletionOfItsKeys(t *testing.T) {
	for _, c := range []struct {
		call       string
		deletedAt  time.Duration
		isCompared bool
	}{{"list", 0, false}, {"list", time.Second, true}, {"put", 0, true}} {
		workload := plan.Workload{Data: plan.Data{Keys: 100}, Events: []plan.Event{{Kind: plan.Purge, At: c.deletedAt}}}
		report := Report{Group: plan.Group{Call: c.call, Clients: 30}}
		var outcome Outcome

		outcome.measureWork(report, Evidence{Workload: workload, Length: 8 * time.Second})

		if isCompared := len(outcome.Work) > 0; isCompared != c.isCompared {
			t.Errorf("%+v: the work is %v", c, outcome.Work)
		}
	}
}
