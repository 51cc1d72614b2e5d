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

	"go.etcd.io/etcd/clientv3"
)

const (
	timeout  = 5 * time.Second
	pause    = 50 * time.Millisecond
	leaseTTL = 10
	workers  = 8
)

func main() {
	endpoints := flag.String("endpoints", "", "the members, separated by commas")
	password := flag.String("password", "", "the password of root")
	puts := flag.Int64("puts", 0, "the number of keys to put (0 runs all operations until the program is killed)")
	logins := flag.Int("logins", 0, "the number of new clients that each log in and open a watch")
	renewals := flag.Int64("renewals", 0, "the number of renewals, each of which opens a lease stream")
	flag.Parse()
	config := clientv3.Config{
		Endpoints:   strings.Split(*endpoints, ","),
		DialTimeout: time.Minute,
		Username:    "root",
		Password:    *password,
	}
	if *logins > 0 {
		for i := 0; i < *logins; i++ {
			attempt("login", func(ctx context.Context) (uint64, error) { return logIn(ctx, config) })
		}
		return
	}
	client, err := clientv3.New(config)
	if err != nil {
		log.Fatal(err)
	}
	if *puts > 0 {
		inParallel("put", *puts, func(ctx context.Context, n int64) (uint64, error) {
			return put(ctx, client, fmt.Sprint("keys/", n))
		})
		return
	}
	lease, err := client.Grant(context.Background(), leaseTTL)
	if err != nil {
		log.Fatal(err)
	}
	renew := func(ctx context.Context) (uint64, error) {
		_, err := client.KeepAliveOnce(ctx, lease.ID)
		return 0, err
	}
	if *renewals > 0 {
		inParallel("renewal", *renewals, func(ctx context.Context, _ int64) (uint64, error) { return renew(ctx) })
		return
	}
	go repeat("put", func(ctx context.Context) (uint64, error) { return put(ctx, client, "counter") })
	go repeat("read", func(ctx context.Context) (uint64, error) {
		response, err := client.Get(ctx, "counter")
		if err != nil {
			return 0, err
		}
		return response.Header.MemberId, nil
	})
	go repeat("renewal", renew)
	go repeat("new-watch", func(ctx context.Context) (uint64, error) { return watchOnce(ctx, client) })

	// Each watcher has a stream of its own, so that every member gets some. Those of Kubernetes ask for a leader.
	for i := 0; i < 6; i++ {
		go watch(context.Background(), clientv3.NewWatcher(client))
		go watch(clientv3.WithRequireLeader(context.Background()), clientv3.NewWatcher(client))
		go keepSession(clientv3.NewLease(client))
	}
	select {}
}

func report(operation string, started time.Time, member uint64, err error) {
	if err != nil {
		fmt.Println("FAILED", operation, started.UnixMilli(), err)
	} else {
		fmt.Printf("ok %s %d %x\n", operation, started.UnixMilli(), member)
	}
}

func attempt(name string, operation func(context.Context) (uint64, error)) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	started := time.Now()
	member, err := operation(ctx)
	report(name, started, member, err)
}

func repeat(name string, operation func(context.Context) (uint64, error)) {
	for range time.Tick(pause) {
		attempt(name, operation)
	}
}

func put(ctx context.Context, client *clientv3.Client, key string) (uint64, error) {
	response, err := client.Put(ctx, key, "value")
	if err != nil {
		return 0, err
	}
	return response.Header.MemberId, nil
}

// logIn logs in twice: once for the new client, and once for its stream, which asks for a leader.
func logIn(ctx context.Context, config clientv3.Config) (uint64, error) {
	client, err := clientv3.New(config)
	if err != nil {
		return 0, err
	}
	defer client.Close()
	response := <-client.Watch(clientv3.WithRequireLeader(ctx), "counter", clientv3.WithCreatedNotify())
	if !response.Created {
		return 0, fmt.Errorf("no watch: %v", response.Err())
	}
	return response.Header.MemberId, nil
}

// watchOnce opens a new stream, and waits for the next put.
func watchOnce(ctx context.Context, client *clientv3.Client) (uint64, error) {
	watcher := clientv3.NewWatcher(client)
	defer watcher.Close()
	response := <-watcher.Watch(ctx, "counter")
	if len(response.Events) == 0 {
		return 0, fmt.Errorf("no event: %v", response.Err())
	}
	return response.Header.MemberId, nil
}

// watch follows the counter, and fails for as long as the watch is silent or has ended.
func watch(ctx context.Context, watcher clientv3.Watcher) {
	responses := watcher.Watch(ctx, "counter")
	var cause error
	repeat("watch", func(ctx context.Context) (uint64, error) {
		for {
			select {
			case response, isOpen := <-responses:
				if response.Err() != nil {
					cause = response.Err()
				}
				if !isOpen || cause != nil {
					return 0, fmt.Errorf("the watch has ended: %v", cause)
				}
				if len(responses) == 0 {
					return response.Header.MemberId, nil
				}
			case <-ctx.Done():
				return 0, ctx.Err()
			}
		}
	})
}

func keepSession(leases clientv3.Lease) {
	lease, err := leases.Grant(context.Background(), leaseTTL)
	if err != nil {
		log.Fatal(err)
	}
	renewals, err := leases.KeepAlive(context.Background(), lease.ID)
	if err != nil {
		log.Fatal(err)
	}
	for range renewals {
	}
	repeat("session", func(context.Context) (uint64, error) { return 0, errors.New("the session is lost") })
}

// inParallel attempts an operation once for each number from 1 to count.
func inParallel(name string, count int64, operation func(context.Context, int64) (uint64, error)) {
	var next int64
	var running sync.WaitGroup
	for i := 0; i < workers; i++ {
		running.Add(1)
		go func() {
			defer running.Done()
			for n := atomic.AddInt64(&next, 1); n <= count; n = atomic.AddInt64(&next, 1) {
				attempt(name, func(ctx context.Context) (uint64, error) { return operation(ctx, n) })
			}
		}()
	}
	running.Wait()
}
