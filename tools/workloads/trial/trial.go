// Package trial runs one workload against one server program.
package trial

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"

	"../cluster"
	"../load"
	"../plan"
	"../verdict"
)

const (
	// These limits protect the machine from etcd, from members without a memory limit and from the clients.
	clusterLimitMiB = 4608
	clientLimitMiB  = 5120

	timeLimit   = 4 * time.Minute
	pausedTime  = 6 * time.Second // The load runs for at least this long before paused clients resume.
	resumedTime = 2 * time.Second
)

// Options says where a trial runs.
type Options struct {
	Program   string
	Dir       string    // The trial creates and removes a directory below this one.
	LogPrefix string    // If this is set, the logs are kept in files whose paths begin with it.
	Details   io.Writer // The trial writes its progress and the counts of each group to this.
}

type trial struct {
	Options
	plan.Workload
	ctx      context.Context // This is canceled when a member dies.
	members  *cluster.Cluster
	helpers  []*cluster.Process
	admins   []*clientv3.Client // There is one for each member.
	tls      *tls.Config
	http     *http.Client
	job      load.Job
	start    time.Time
	stopping atomic.Pointer[cluster.Process] // An event is ending this process on purpose.
	syncTime time.Duration                   // The delay of the slow disk.
	evidence verdict.Evidence
	outcome  verdict.Outcome
}

// Run runs a workload. An error means that the workload could not be run, and says nothing about the server.
func Run(w plan.Workload, options Options) (verdict.Outcome, error) {
	dir, err := os.MkdirTemp(options.Dir, "run")
	if err != nil {
		return verdict.Outcome{}, err
	}
	defer os.RemoveAll(dir)
	if options.Dir = dir; options.LogPrefix == "" {
		options.LogPrefix = dir + "/"
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeLimit)
	defer cancel()
	t := &trial{Options: options, Workload: w, ctx: ctx, start: time.Now(), evidence: verdict.Evidence{Workload: w}}
	defer t.close()

	if err := t.launch(); err != nil {
		return t.outcome, err
	}
	go t.watchMembers(cancel)
	if err := t.awaitMembers(); err != nil {
		return t.outcome, err
	}
	err = t.run()
	if t.checkMembers(); t.outcome.Aborted {
		return t.outcome, nil
	}
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("the run did not end within %v: %w", timeLimit, err)
	}
	return t.outcome, err
}

func (t *trial) run() error {
	if err := t.prepare(); err != nil {
		return fmt.Errorf("cannot prepare the cluster: %w", err)
	}
	t.note("the data is written")
	idle, err := t.gauges()
	if err != nil {
		return err
	}
	if err := t.runClients(); err != nil {
		return err
	}
	t.note("the clients have left")
	if t.readVersions(); !t.outcome.Aborted {
		t.checkLeftovers(idle)
		t.outcome.Check(t.evidence)
	}
	return nil
}

func (t *trial) runClients() error {
	proxy, err := t.startProxy()
	if err != nil {
		return err
	} else if proxy != nil {
		defer proxy.Kill()
	}
	var all clientProcesses
	defer all.kill()
	for _, groups := range [][]plan.Group{t.Groups, plan.ModestGroups()} {
		t.job.Groups = groups
		if err := all.add(t.ctx, t.job); err != nil {
			return err
		}
	}
	t.note("the clients are connected")

	t.start = time.Now()
	all.send(t.start)
	if err := t.causeEvents(); err != nil || t.outcome.Aborted {
		return err
	}
	t.sleepUntil(pausedTime)
	all.send("resume")
	t.sleepUntil(t.now() + resumedTime)
	t.evidence.Length = t.now()
	all.send("stop")
	t.writeLastEvent()
	if t.evidence.Reports, err = all.reports(); err != nil {
		return err
	}
	for _, r := range t.evidence.Reports {
		t.note("%v", r)
	}
	return nil
}

// writeLastEvent deletes the hot key, which every watcher watches. A deletion also works if the database is full.
func (t *trial) writeLastEvent() {
	attempts := 0
	_ = t.retry(5*time.Second, func(ctx context.Context) error {
		response, err := t.admins[0].Delete(ctx, plan.HotKey, clientv3.WithPrevKV())
		if attempts++; err != nil {
			return err
		}
		t.evidence.LastRevision = response.Header.Revision
		// After a failed attempt, this may not be the first deletion.
		if attempts == 1 && len(response.PrevKvs) == 1 {
			t.evidence.LastHotVersion = response.PrevKvs[0].Version
		}
		return nil
	})
}

func (t *trial) close() {
	for _, admin := range t.admins {
		admin.Close()
	}
	for _, helper := range t.helpers {
		helper.Kill()
	}
	if t.members != nil {
		t.members.Kill()
	}
}

func (t *trial) now() time.Duration { return time.Since(t.start) }

func (t *trial) note(format string, arguments ...any) {
	fmt.Fprintf(t.Details, "  %5.1f s  %s\n", t.now().Seconds(), fmt.Sprintf(format, arguments...))
}

func (t *trial) sleepUntil(due time.Duration) {
	select {
	case <-time.After(due - t.now()):
	case <-t.ctx.Done():
	}
}

// retry repeats an operation until it succeeds, and returns its last error after the timeout.
func (t *trial) retry(timeout time.Duration, operation func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(t.ctx, timeout)
	defer cancel()
	for {
		if err := operation(ctx); err == nil || ctx.Err() != nil {
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}
