package load

import (
	"context"
	"fmt"
	"time"

	"go.etcd.io/etcd/clientv3"
	"google.golang.org/grpc/metadata"

	"../plan"
	"../verdict"
)

// openWatch returns once the server has confirmed the watch.
func (c *client) openWatch(ctx context.Context) clientv3.WatchChan {
	key, options := plan.DataPrefix, []clientv3.OpOption{clientv3.WithCreatedNotify()}
	switch c.Call {
	case "watch-key":
		key = plan.HotKey
	case "watch-prefix":
		options = append(options, clientv3.WithPrefix())
	case "watch-history":
		options = append(options, clientv3.WithPrefix(), clientv3.WithRev(1))
	case "watch-all":
		key, options = "/", append(options, clientv3.WithPrefix())
	}
	if c.PrevKV {
		options = append(options, clientv3.WithPrevKV())
	}
	// The library shares a stream among watches with equal metadata. Every other watch gets a stream of its own.
	if c.index%2 == 1 {
		ctx = metadata.AppendToOutgoingContext(ctx, "client", fmt.Sprint(c.index))
	}
	return c.grpc.Watch(ctx, key, options...)
}

// watch follows one watch until it has delivered the last event of the run. It calls ready when the watch is open.
func (c *client) watch(ctx context.Context, ready func()) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	checker := verdict.NewWatchChecker()
	var responses clientv3.WatchChan
	if c.Call == "watch-history" || c.Behavior == plan.Canceling {
		// These watches are load in themselves, so they belong after the start.
		ready()
		<-c.phases.started
		c.churnWatches(ctx)
		responses = c.openWatch(ctx)
	} else {
		responses = c.openWatch(ctx)
		checker.Expect(plan.HotKey, c.job.HotVersion)
		ready()
	}

	record := func() { c.record(func(r *verdict.Report) { r.Watches[c.index] = checker.Watch }) }
	defer record()
	for response := range responses {
		if err := response.Err(); err != nil {
			checker.Ended = err.Error()
			return
		}
		if response.Created && c.Call != "watch-history" {
			checker.Since = response.Header.Revision
		}
		for _, event := range response.Events {
			checker.See(string(event.Kv.Key), event.Kv.ModRevision, event.Kv.Version)
		}
		if record(); checker.Complete {
			return
		}
	}
	if ctx.Err() == nil {
		checker.Ended = "the channel was closed without an error"
	}
}

// churnWatches opens and cancels watches until the last part of the run, if that is the client's behavior.
func (c *client) churnWatches(ctx context.Context) {
	for c.Behavior == plan.Canceling && !happened(c.phases.resumed) {
		brief, cancel := context.WithTimeout(ctx, c.cancelDelay())
		for range c.openWatch(brief) {
		}
		cancel()
		sleep(time.Duration(c.Clients)*time.Millisecond, c.phases.resumed)
	}
}
