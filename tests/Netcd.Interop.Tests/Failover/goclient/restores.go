package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

// outlastRestores handles only the errors that etcd's documentation tells an application to expect.
func outlastRestores(client *clientv3.Client, key, lock string) {
	var value atomic.Value
	value.Store("")
	go func() {
		for ; ; time.Sleep(pause) {
			follow(client, key, &value)
		}
	}()
	go func() {
		for ; ; time.Sleep(pause) {
			if session, err := concurrency.NewSession(client, concurrency.WithTTL(sessionTTL)); err == nil {
				useSession(session, lock)
			}
		}
	}()
	for range time.Tick(pause) {
		fmt.Println("ok go/watch", time.Now().UnixMilli(), value.Load())
	}
}

// follow reads a key, and keeps the value current until the server ends the watch.
func follow(client *clientv3.Client, key string, value *atomic.Value) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	found, err := client.Get(ctx, key)
	if err != nil || len(found.Kvs) == 0 {
		return
	}
	value.Store(string(found.Kvs[0].Value))
	for response := range client.Watch(ctx, key, clientv3.WithRev(found.Header.Revision+1)) {
		for _, event := range response.Events {
			value.Store(string(event.Kv.Value))
		}
	}
}

// useSession writes with a lease and waits for a lock, until the session is lost.
func useSession(session *concurrency.Session, lock string) {
	alive, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		for ; alive.Err() == nil; time.Sleep(pause) {
			if concurrency.NewMutex(session, lock).Lock(alive) == nil {
				report("waiter", time.Now(), 0, nil)
				return
			}
		}
	}()
	for {
		select {
		case <-session.Done():
			return
		case <-time.After(pause):
			attempt("session", timeout, func(ctx context.Context) (uint64, error) {
				_, err := session.Client().Put(ctx, "session", "", clientv3.WithLease(session.Lease()))
				return 0, err
			})
		}
	}
}
