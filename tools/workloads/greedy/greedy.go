// This file has the greedy client, which runs in a process of its own.

package greedy

import (
	"fmt"
	"io"
	"net"
	"os"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

type tally struct {
	sync.Mutex
	ok      int
	longest time.Duration
	errs    map[string]int
	times   []float64
	pending map[int]time.Time
	ids     int
}

func (t *tally) note(took time.Duration, err error) {
	t.Lock()
	defer t.Unlock()
	if took > t.longest {
		t.longest = took
	}
	if err == nil {
		t.ok++
	} else if t.errs == nil {
		t.errs = map[string]int{err.Error(): 1}
	} else {
		t.errs[err.Error()]++
	}
}

func (t *tally) errors() (n int, text string) {
	var parts []string
	for e, k := range t.errs {
		n, parts = n+k, append(parts, fmt.Sprintf("%d x %s", k, e))
	}
	sort.Strings(parts)
	return n, strings.Join(parts, ", ")
}

var greed tally

func connections(t target, n int) (all []*conn) {
	for len(all) < n {
		c, err := dial(t)
		if err != nil {
			greed.note(0, err)
			select {}
		}
		all = append(all, c)
	}
	return
}

// flood keeps so many calls in flight on 4 connections until it is stopped or has made most of them (0 is no bound).
func flood(calls, most int, method string, request func(i int) msg) func(target) {
	return func(t target) {
		var made atomic.Int64
		var wg sync.WaitGroup
		cs := connections(t, least(calls, 4))
		for w := 0; w < calls; w++ {
			wg.Add(1)
			go func(c *conn) {
				defer wg.Done()
				for i := int(made.Add(1)); most == 0 || i <= most; i = int(made.Add(1)) {
					began := time.Now()
					_, err := c.call(method, request(i))
					if greed.note(time.Since(began), err); err != nil && err.Error() == "connection lost" {
						return
					} else if err != nil {
						time.Sleep(25 * time.Millisecond) // the back-off of etcd's Go client
					}
				}
			}(cs[w%len(cs)])
		}
		wg.Wait()
	}
}

func same(m msg) func(int) msg { return func(int) msg { return m } }

// slowly reads over a link of 100 Mbit/s.
func slowly(f func(target)) func(target) {
	return func(t target) { t.readRate = 12_500_000 / 4; f(t) }
}

func watches(streams, perStream int) func(target) {
	return func(t target) {
		cs := connections(t, 4)
		for i := 0; i < streams; i++ {
			s := cs[i%4].open("Watch/Watch", func([]byte) { greed.note(0, nil) })
			go func(i int) {
				for k := 0; k < perStream; k++ {
					s.send(msg{}.sub(1, prefix("/big/").num(3, int64(2+(i*perStream+k)%2000))), false)
				}
				greed.note(0, <-s.done)
			}(i)
		}
		select {}
	}
}

// elsewhere connects from another address than the victim's. Before its handshake, nothing else identifies a client.
func elsewhere(f func(target)) func(target) {
	return func(t target) { t.from = &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}; f(t) }
}

func reconnects(t target) {
	for i := 0; i < 500; i++ {
		go func() {
			for {
				began := time.Now()
				_, err := once(t, 10*time.Second, "KV/Range", msg{}.str(1, "/g"))
				if greed.note(time.Since(began), err); err != nil {
					time.Sleep(25 * time.Millisecond)
				}
			}
		}()
	}
	select {}
}

func beGreedy(s scenario, t target) {
	stop := make(chan bool, 2)
	go func() { io.Copy(io.Discard, os.Stdin); stop <- true }()
	go func() { s.greedy(t); stop <- true }()
	<-stop
	greed.Lock()
	_, errs := greed.errors()
	fmt.Print(strings.TrimSuffix(fmt.Sprintf("%d ok, longest %.1f s, %d MB read, %s", greed.ok, greed.longest.Seconds(), received.Load()/1e6, errs), ", "))
}
