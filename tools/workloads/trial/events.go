package trial

import (
	"context"
	"fmt"
	"io"
	"syscall"
	"time"

	"go.etcd.io/etcd/clientv3"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"

	"../plan"
	"../verdict"
)

const (
	// The load goes on if an operation takes longer than this. The modest clients show whether that harms anyone.
	operationTimeout = 5 * time.Second

	// Clients wait for a while before they connect again.
	reconnectTime = 3 * time.Second
)

// causeEvents makes the events happen in their order, and returns when they are over. Only a slow disk does not wait
// for earlier operations, because a server that is slow at those would otherwise keep its fast disk for longer.
func (t *trial) causeEvents() (err error) {
	operations := make(chan struct{})
	close(operations)
	for _, event := range t.Events {
		t.sleepUntil(event.At)
		if err = t.ctx.Err(); err != nil {
			break
		}
		switch event.Kind {
		case plan.Restart, plan.Kill, plan.LoseQuorum:
			<-operations
			err = t.causeFault(event)
		case plan.SlowDisk:
			err = t.causeFault(event)
		default:
			operations = t.operateAfter(operations, event.Kind)
		}
		if err != nil || t.outcome.Aborted {
			break
		}
	}
	<-operations
	return err
}

func (t *trial) causeFault(event plan.Event) error {
	if t.ctx.Err() != nil {
		return t.ctx.Err()
	}
	t.note("%s", event.Kind)
	switch event.Kind {
	case plan.Restart, plan.Kill:
		return t.outage(func() error { return t.restart(event.Kind == plan.Restart) })
	case plan.LoseQuorum:
		return t.outage(func() error { t.loseQuorum(event.Length); return nil })
	}
	t.syncTime = event.Length
	for i := 0; i < t.members.Size(); i++ {
		if err := t.slowDisk(i); err != nil {
			return err
		}
	}
	return nil
}

// operateAfter starts an operation once the earlier ones are over, and returns a channel that closes at its end.
func (t *trial) operateAfter(earlier chan struct{}, kind plan.EventKind) chan struct{} {
	done := make(chan struct{})
	go func() {
		defer close(done)
		<-earlier
		t.note("%s", kind)
		ctx, cancel := context.WithTimeout(t.ctx, operationTimeout)
		defer cancel()
		if err := t.operate(ctx, kind); err != nil {
			t.note("the %s failed: %v", kind, err)
		}
	}()
	return done
}

func (t *trial) operate(ctx context.Context, kind plan.EventKind) error {
	admin := t.admins[0]
	switch kind {
	case plan.Compact:
		// The put moves the compaction past all earlier events, unless the database is full.
		admin.Put(ctx, "/compaction", "")
		response, err := admin.Get(ctx, "/compaction")
		if err == nil {
			_, err = admin.Compact(ctx, response.Header.Revision)
		}
		return err
	case plan.Purge:
		response, err := admin.Delete(ctx, plan.BulkPrefix, clientv3.WithPrefix())
		if err == nil && response.Deleted > 0 {
			t.evidence.PurgeRevision = response.Header.Revision
		}
		return err
	case plan.Defragment:
		_, err := pb.NewMaintenanceClient(admin.ActiveConnection()).Defragment(ctx, &pb.DefragmentRequest{})
		return err
	case plan.Snapshot:
		snapshot, err := admin.Snapshot(ctx)
		if err == nil {
			defer snapshot.Close()
			_, err = io.Copy(io.Discard, snapshot)
		}
		return err
	}
	return fmt.Errorf("the event %q is unknown", kind)
}

// outage causes a fault, waits until the first member serves again, and excuses the clients' failures in between.
func (t *trial) outage(fault func() error) error {
	began := t.now()
	if err := fault(); err != nil {
		return err
	}
	if err := t.awaitMember(0, hangTime); err != nil {
		t.hang("member 0 did not serve within %v after an outage: %v", hangTime, err)
	}
	t.note("the outage is over")
	t.evidence.Outages = append(t.evidence.Outages, verdict.Span{From: began, To: t.now() + reconnectTime})
	return nil
}

func (t *trial) restart(gracefully bool) error {
	member := t.members.Member(0)
	t.stopping.Store(member)
	if gracefully {
		member.Stop(15 * time.Second) // A service manager also kills a member that does not stop.
	}
	member.Kill()
	t.checkMember(0)
	if t.outcome.Aborted {
		return fmt.Errorf("member 0 failed before its restart")
	}
	if err := t.members.Launch(0); err != nil || t.syncTime == 0 {
		return err
	}
	return t.slowDisk(0)
}

func (t *trial) loseQuorum(length time.Duration) {
	others := t.members.Members()[1:]
	for _, member := range others {
		member.Signal(syscall.SIGSTOP)
	}
	t.sleepUntil(t.now() + length)
	for _, member := range others {
		member.Signal(syscall.SIGCONT)
	}
}

func (t *trial) slowDisk(i int) error {
	tracer, err := t.members.SlowDisk(i, t.syncTime)
	if err == nil {
		t.helpers = append(t.helpers, tracer)
	}
	return err
}
