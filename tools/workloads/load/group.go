package load

import (
	"context"
	"crypto/tls"
	"fmt"
	"math/rand"
	"sync"
	"sync/atomic"
	"time"

	"../plan"
	"../verdict"
)

// group runs the clients of a plan.Group.
type group struct {
	plan.Group
	job      *Job
	phases   *phases
	tls      *tls.Config
	value    []byte
	received atomic.Int64 // The bytes that its connections have read.
	repeats  atomic.Int64 // The calls that its clients have claimed after their first.
	active   atomic.Int64 // The clients that have not finished.

	mutex  sync.Mutex
	report verdict.Report
}

type client struct {
	*group
	*connection
	index, calls int
	lease        int64
}

// Value returns a value that needs no escaping in a URL.
func Value(size int, compressible bool) []byte {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
	value := make([]byte, size)
	if !compressible {
		rand.Read(value)
	}
	for i, random := range value {
		value[i] = letters[(int(random)+i)%len(letters)]
	}
	return value
}

// launch connects the clients. They start when the run does, and end when it stops or the context is canceled.
func (g *group) launch(ctx context.Context) error {
	connections := make([]*connection, g.Clients)
	if g.Connections > 0 && g.Connections < g.Clients {
		connections = connections[:g.Connections]
	}
	err := InParallel(len(connections), 16, func(i int) (err error) {
		connections[i], err = g.connect(i)
		return err
	})
	if err != nil {
		return fmt.Errorf("%s cannot connect: %w", g.Name, err)
	}

	g.value = Value(g.Size, g.job.Data.Compressible)
	g.report = verdict.NewReport(g.Group)
	g.active.Store(int64(g.Clients))
	var ready sync.WaitGroup
	ready.Add(g.Clients)
	for i := 0; i < g.Clients; i++ {
		go func(c *client) {
			defer g.active.Add(-1)
			if g.IsWatch() {
				c.watch(ctx, ready.Done)
			} else {
				ready.Done()
				c.repeat(ctx)
			}
		}(&client{group: g, connection: connections[i%len(connections)], index: i})
	}
	ready.Wait()
	return nil
}

func (g *group) record(change func(*verdict.Report)) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	change(&g.report)
}

func (c *client) id() string  { return fmt.Sprint(c.Name, "/", c.index) }
func (c *client) key() string { return verdict.LedgerKey(c.Name, c.index) }

// cancelDelay varies from 1 to 256 ms, so that calls are canceled at every stage.
func (c *client) cancelDelay() time.Duration {
	c.calls++
	return time.Millisecond << ((c.index + c.calls) % 9)
}

// repeat makes one call after another. All clients make their first call together, and later ones keep to the rate.
func (c *client) repeat(ctx context.Context) {
	<-c.phases.started
	if c.IsModest() {
		// The other clients should hold their resources by the time of the first modest call.
		sleep(300*time.Millisecond, c.phases.stopped)
	}
	for !happened(c.phases.stopped) {
		failed := c.callOnce(ctx) != nil
		pause := c.Interval
		if !c.IsModest() {
			seconds := float64(c.repeats.Add(1)) / c.CallsPerSecond(c.job.Data)
			pause = time.Until(c.phases.start.Add(time.Duration(seconds * float64(time.Second))))
		}
		if failed && pause < 100*time.Millisecond {
			pause = 100 * time.Millisecond
		}
		sleep(pause, c.phases.stopped)
	}
}

func (c *client) callOnce(ctx context.Context) error {
	if c.Behavior == plan.Canceling {
		var cancel func()
		ctx, cancel = context.WithCancel(ctx)
		defer cancel()
		defer time.AfterFunc(c.cancelDelay(), cancel).Stop()
	}
	c.calls++
	c.record(func(r *verdict.Report) { r.Begin(c.index, time.Since(c.phases.start)) })
	err := calls[c.Call](c, ctx)
	c.record(func(r *verdict.Report) { r.End(c.index, time.Since(c.phases.start), err) })
	return err
}

// InParallel calls work for each index below count, with a limited number of workers, until a call fails.
func InParallel(count, workers int, work func(index int) error) (first error) {
	var next atomic.Int64
	results := make(chan error)
	for w := 0; w < workers; w++ {
		go func() {
			var err error
			for i := int(next.Add(1)) - 1; i < count && err == nil; i = int(next.Add(1)) - 1 {
				err = work(i)
			}
			if err != nil {
				next.Store(int64(count))
			}
			results <- err
		}()
	}
	for w := 0; w < workers; w++ {
		if err := <-results; first == nil {
			first = err
		}
	}
	return first
}
