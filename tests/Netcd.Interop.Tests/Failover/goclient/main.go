// Command goclient uses a cluster through one long-lived client of etcd, as an unmodified application does.
//
// It prints one line for each operation: "ok" or "FAILED", the operation, its start in Unix milliseconds, and the ID
// of the member or the error. With -puts, -logins or -renewals, it only does that many of those, and then exits.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

const (
	timeout     = 5 * time.Second
	longTimeout = time.Minute
	pause       = 100 * time.Millisecond
	sessionTTL  = 15
	leaseTTL    = 120
	workers     = 8
)

type operation func(context.Context) (uint64, error)

func main() {
	endpoints := flag.String("endpoints", "", "the members, separated by commas")
	password := flag.String("password", "", "the password of root, if authentication is enabled")
	lock := flag.String("lock", "", "the name of a lock to wait for")
	puts := flag.Int64("puts", 0, "the number of keys to put (0 runs all operations until the program is killed)")
	logins := flag.Int("logins", 0, "the number of new clients that each log in and read a key")
	renewals := flag.Int64("renewals", 0, "the number of renewals, each of which opens a lease stream")
	restored := flag.String("restored", "", "a key to follow across restores, instead of the usual operations")
	flag.Parse()
	config := clientv3.Config{Endpoints: strings.Split(*endpoints, ","), DialTimeout: longTimeout, Logger: zap.NewNop()}
	if *password != "" {
		config.Username, config.Password = "root", *password
	}
	if *logins > 0 {
		for i := 0; i < *logins; i++ {
			attempt("login", timeout, func(ctx context.Context) (uint64, error) { return logIn(ctx, config) })
		}
		return
	}
	client := must(clientv3.New(config))
	if *restored != "" {
		outlastRestores(client, *restored, *lock)
	}
	if *puts > 0 {
		inParallel("put", *puts, func(ctx context.Context, n int64) (uint64, error) {
			return put(ctx, client, fmt.Sprint("keys/", n))
		})
		return
	}
	lease := must(client.Grant(context.Background(), leaseTTL))
	renew := func(ctx context.Context) (uint64, error) {
		_, err := client.KeepAliveOnce(ctx, lease.ID)
		return 0, err
	}
	if *renewals > 0 {
		inParallel("renewal", *renewals, func(ctx context.Context, _ int64) (uint64, error) { return renew(ctx) })
		return
	}

	// The client uses its connected members in turn, so each of them gets one of the streams that are opened in a row.
	for members := map[uint64]bool{}; len(members) < len(config.Endpoints); {
		members[must(read(context.Background(), client))] = true
	}
	for range config.Endpoints {
		go watchQuietKey(clientv3.NewWatcher(client).Watch(context.Background(), "quiet"))
	}
	for range config.Endpoints {
		watch("watch", context.Background(), clientv3.NewWatcher(client))
	}
	for range config.Endpoints {
		watch("leader-watch", clientv3.WithRequireLeader(context.Background()), clientv3.NewWatcher(client))
	}
	var leases []clientv3.LeaseID
	for range config.Endpoints {
		leases = append(leases, must(client.Grant(context.Background(), sessionTTL)).ID)
	}
	for _, id := range leases {
		go keepSession(must(clientv3.NewLease(client).KeepAlive(context.Background(), id)))
	}
	if *lock != "" {
		go waitForLock(config, *lock)
	}
	get := func(ctx context.Context) (uint64, error) { return read(ctx, client) }
	go repeat("put", timeout, func(ctx context.Context) (uint64, error) { return put(ctx, client, "counter") })
	go repeat("read", timeout, get)
	go repeat("patient-read", longTimeout, get)
	go repeat("renewal", timeout, renew)
	select {}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func report(name string, started time.Time, member uint64, err error) {
	if err != nil {
		fmt.Println("FAILED", "go/"+name, started.UnixMilli(), err)
	} else {
		fmt.Printf("ok go/%s %d %x\n", name, started.UnixMilli(), member)
	}
}

func attempt(name string, limit time.Duration, do operation) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	started := time.Now()
	member, err := do(ctx)
	report(name, started, member, err)
}

func repeat(name string, limit time.Duration, do operation) {
	for range time.Tick(pause) {
		attempt(name, limit, do)
	}
}

func put(ctx context.Context, client *clientv3.Client, key string) (uint64, error) {
	response, err := client.Put(ctx, key, "value")
	if err != nil {
		return 0, err
	}
	return response.Header.MemberId, nil
}

func read(ctx context.Context, client *clientv3.Client) (uint64, error) {
	response, err := client.Get(ctx, "counter")
	if err != nil {
		return 0, err
	}
	return response.Header.MemberId, nil
}

func logIn(ctx context.Context, config clientv3.Config) (uint64, error) {
	client, err := clientv3.New(config)
	if err != nil {
		return 0, err
	}
	defer client.Close()
	return read(ctx, client)
}

// watch starts to follow the counter. It fails while the watch is silent, and replaces a watch that has ended.
func watch(name string, parent context.Context, watcher clientv3.Watcher) {
	responses := watcher.Watch(parent, "counter")
	go repeat(name, timeout, func(ctx context.Context) (uint64, error) {
		for {
			select {
			case response, isOpen := <-responses:
				if !isOpen || response.Err() != nil {
					// The time of an error matters, and not since when the watch had been silent.
					report(name, time.Now(), 0, fmt.Errorf("the watch has ended: %v", response.Err()))
					time.Sleep(pause)
					responses = watcher.Watch(parent, "counter")
				} else if len(responses) == 0 {
					return response.Header.MemberId, nil
				}
			case <-ctx.Done():
				return 0, ctx.Err()
			}
		}
	})
}

func watchQuietKey(responses clientv3.WatchChan) {
	for response := range responses {
		if len(response.Events) > 0 || response.Err() != nil {
			report("quiet-watch", time.Now(), response.Header.MemberId, response.Err())
		}
	}
}

// hookedWatcher calls a function whenever a watch has been created.
type hookedWatcher struct {
	clientv3.Watcher
	created func()
}

func (w hookedWatcher) Watch(ctx context.Context, key string, options ...clientv3.OpOption) clientv3.WatchChan {
	defer w.created()
	return w.Watcher.Watch(ctx, key, options...)
}

// waitForLock waits at the first member, because its client learns of the others only once it is waiting.
func waitForLock(config clientv3.Config, name string) {
	endpoints := config.Endpoints
	config.Endpoints = endpoints[:1]
	client := must(clientv3.New(config))
	client.Watcher = hookedWatcher{client.Watcher, func() { client.SetEndpoints(endpoints...) }}
	session := must(concurrency.NewSession(client, concurrency.WithTTL(leaseTTL)))
	err := concurrency.NewMutex(session, name).Lock(context.Background())
	report("waiter", time.Now(), 0, err)
}

func keepSession(renewals <-chan *clientv3.LeaseKeepAliveResponse) {
	for range renewals {
		report("session", time.Now(), 0, nil)
	}
	report("session", time.Now(), 0, errors.New("the session is lost"))
}

// inParallel attempts an operation once for each number from 1 to count.
func inParallel(name string, count int64, do func(context.Context, int64) (uint64, error)) {
	var next int64
	var running sync.WaitGroup
	for i := 0; i < workers; i++ {
		running.Add(1)
		go func() {
			defer running.Done()
			for n := atomic.AddInt64(&next, 1); n <= count; n = atomic.AddInt64(&next, 1) {
				attempt(name, timeout, func(ctx context.Context) (uint64, error) { return do(ctx, n) })
			}
		}()
	}
	running.Wait()
}
