package trial

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"

	"../plan"
	"../verdict"
)

const (
	hangTime     = 30 * time.Second
	leftoverTime = 15 * time.Second
)

var (
	loggedRPC  = regexp.MustCompile(`"(?:method|path)":"([^"]+)"`)
	stackFrame = regexp.MustCompile(`at Netcd\.(?:\w+\.)*(\w+\.\w+)`)
	gauge      = regexp.MustCompile(
		`(?m)^((?:netcd_queued_requests|netcd_reserved_bytes|etcd_debugging_mvcc_watch(?:er|_stream)_total)\S*) (\S+)$`)
)

// watchMembers ends the trial early if a member dies or runs out of memory.
func (t *trial) watchMembers(cancel func()) {
	for ; t.ctx.Err() == nil; time.Sleep(250 * time.Millisecond) {
		for i, member := range t.members.Members() {
			log, _ := os.ReadFile(t.members.LogFile(i))
			if !member.Alive() && member != t.stopping.Load() || findMemoryError(log) != nil {
				member.Wait(time.Second) // The report says whether the error was fatal.
				cancel()
			}
		}
	}
}

// findMemoryError returns the log from the line with the first such error, or nil.
func findMemoryError(log []byte) (rest []byte) {
	for _, message := range []string{"OutOfMemory", "Insufficient memory", "Out of memory", "out of memory"} {
		if at := bytes.Index(log, []byte(message)); at >= 0 && len(log)-at > len(rest) {
			rest = log[bytes.LastIndexByte(log[:at], '\n')+1:]
		}
	}
	return rest
}

func (t *trial) checkMembers() {
	for i := 0; i < t.members.Size(); i++ {
		t.checkMember(i)
	}
}

// checkMember finds out whether a member has died, or has run out of memory and survived.
func (t *trial) checkMember(i int) {
	member := t.members.Member(i)
	if member.PeakMiB() > t.outcome.PeakMiB {
		t.outcome.PeakMiB = member.PeakMiB()
	}
	died := !member.Alive() && member != t.stopping.Load()
	log, _ := os.ReadFile(t.members.LogFile(i))
	switch memoryError := findMemoryError(log); {
	case memoryError != nil:
		fate := "survived"
		if died {
			fate = "died"
		}
		t.outcome.Add(verdict.OutOfMemory, "", "member %d ran out of memory%s and %s", i, origin(memoryError), fate)
	case member.ExceededLimit():
		t.outcome.Add(verdict.OutOfMemory, "", "member %d was killed at %d MiB", i, member.PeakMiB())
	case died:
		t.outcome.Add(verdict.Crash, "", "member %d ended (%s): %s", i, member.Exit(), t.logTail(i))
	default:
		return
	}
	t.outcome.Aborted = true
}

// origin names the RPC that failed in the first line of a log, or else the innermost methods of its stack trace.
func origin(log []byte) string {
	line, _, _ := bytes.Cut(log, []byte("\n"))
	if match := loggedRPC.FindSubmatch(line); match != nil {
		return " in " + string(match[1])
	}
	var methods []string
	for _, match := range stackFrame.FindAllSubmatch(line, 3) {
		methods = append(methods, string(match[1]))
	}
	if len(methods) == 0 {
		return fmt.Sprintf(" (%.300s)", line)
	}
	return " in " + strings.Join(methods, " < ")
}

func (t *trial) logTail(i int) string {
	log, _ := os.ReadFile(t.members.LogFile(i))
	if len(log) > 400 {
		log = log[len(log)-400:]
	}
	return strconv.Quote(string(log))
}

// hang records a member that does not respond, unless the trial has ended for another reason.
func (t *trial) hang(format string, arguments ...any) {
	if t.ctx.Err() != context.Canceled {
		t.outcome.Add(verdict.Hang, "", format, arguments...)
	}
	t.outcome.Aborted = true
}

// readVersions asks every member how often each ledger key was written. Its write shows that the member still works.
func (t *trial) readVersions() {
	for i, admin := range t.admins {
		versions := map[string]int64{}
		err := t.retry(hangTime, func(ctx context.Context) error {
			if _, err := admin.Delete(ctx, "/ready"); err != nil {
				return err
			}
			response, err := admin.Get(ctx, plan.LedgerPrefix, clientv3.WithPrefix(), clientv3.WithKeysOnly())
			if err != nil {
				return err
			}
			for _, pair := range response.Kvs {
				versions[string(pair.Key)] = pair.Version
			}
			return nil
		})
		if err != nil {
			t.hang("member %d did not serve within %v after the clients had left: %v", i, hangTime, err)
			return
		}
		t.evidence.Versions = append(t.evidence.Versions, versions)
	}
}

func (t *trial) metrics(i int) (text string, err error) {
	err = t.retry(hangTime, func(ctx context.Context) error {
		text, err = t.request(ctx, http.MethodGet, t.members.URL(i)+"/metrics", "")
		return err
	})
	return text, err
}

// gauges returns the sizes of the queues, reservations and sets of watchers in all members.
func (t *trial) gauges() (map[string]float64, error) {
	values := map[string]float64{}
	for i := 0; i < t.members.Size(); i++ {
		metrics, err := t.metrics(i)
		if err != nil {
			return nil, err
		}
		for _, match := range gauge.FindAllStringSubmatch(metrics, -1) {
			values[fmt.Sprintf("%s of member %d", match[1], i)], _ = strconv.ParseFloat(match[2], 64)
		}
	}
	return values, nil
}

// checkLeftovers waits until the gauges are back at the values that they had before the clients came. A member cannot
// see that an HTTP/1.1 client has left until it has read what that client sent, so it may take longer while its queue
// of bodies shrinks.
func (t *trial) checkLeftovers(idle map[string]float64) {
	const bodies = `netcd_queued_requests{queue="bodies"} of member 0`
	began := time.Now()
	for {
		before, _ := t.gauges()
		err := t.retry(leftoverTime, func(context.Context) error { return t.findLeftovers(idle) })
		if err == nil || t.ctx.Err() != nil {
			return
		}
		after, _ := t.gauges()
		if waited := time.Since(began); after[bodies] >= before[bodies] || waited > 4*leftoverTime {
			t.outcome.Add(verdict.Leftover, "", "%v after the clients had left, %v", waited.Round(time.Second), err)
			return
		}
	}
}

func (t *trial) findLeftovers(idle map[string]float64) error {
	values, err := t.gauges()
	var leftovers []string
	for name, value := range values {
		if value > idle[name] {
			leftovers = append(leftovers, fmt.Sprintf("%s is %.0f", name, value))
		}
	}
	if sort.Strings(leftovers); len(leftovers) > 0 {
		return fmt.Errorf("%s", strings.Join(leftovers, ", "))
	}
	return err
}
