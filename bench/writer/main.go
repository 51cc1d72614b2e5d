// Command writer is etcd's client in bench/faults.py. It starts a put every 20 ms, and prints its duration in
// milliseconds and whether it succeeded.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: writer ENDPOINT,ENDPOINT,...")
	}
	// The timeouts are the defaults of etcdctl and of the .NET client.
	client, err := clientv3.New(clientv3.Config{
		Endpoints:            strings.Split(os.Args[1], ","),
		DialKeepAliveTime:    2 * time.Second,
		DialKeepAliveTimeout: 6 * time.Second,
	})
	if err != nil {
		log.Fatal(err)
	}
	for range time.Tick(20 * time.Millisecond) {
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
			defer cancel()
			started := time.Now()
			_, err := client.Put(ctx, "k", "v")
			fmt.Println(time.Since(started).Milliseconds(), err == nil)
		}()
	}
}
