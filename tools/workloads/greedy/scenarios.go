// This file lists the scenarios and writes their data.

package greedy

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

type scenario struct {
	name, about, data string // data: "", "big" (30,000 x 10 kB) or "many" (1,000,000 x 100 B)
	members, seconds  int
	greedy            func(target)
	oneCall           bool // the run goes on until the call is answered, up to 14 s
	flags             string
	prepare           func(*servers) error
}

var login = msg{}.str(1, "root").str(2, "secret")

func scenarios() []scenario {
	big, many, mb, small := prefix("/big/"), func() msg { return prefix("/many/") }, put("/g/large", random(1_000_000)), random(256)
	repeated := msg{}.thenPut(put("/g", small))
	for i := 0; i < 12; i++ {
		repeated = repeated.thenRange(big)
	}
	smallPut := func(i int) msg { return put("/g/"+strconv.Itoa(i%100000), small) }
	return []scenario{
		{name: "idle", about: "no greedy client; shows the machine's noise", members: 1, seconds: 4},
		{name: "list-fast", about: "200 lists of 300 MB", data: "big", members: 1, greedy: flood(200, 0, "KV/Range", same(big))},
		{name: "list-slow", about: "the same at 100 Mbit/s", data: "big", members: 1, greedy: slowly(flood(200, 0, "KV/Range", same(big)))},
		{name: "list-slow-100", about: "50 lists of 100 MB at 100 Mbit/s, for 12 s", data: "big", members: 1, seconds: 12, greedy: slowly(flood(50, 0, "KV/Range", same(prefix("/big/0"))))},
		{name: "list-sort", about: "50 lists of 300 MB, newest first", data: "big", members: 1, greedy: flood(50, 0, "KV/Range", same(prefix("/big/").num(5, 2).num(6, 3)))},
		{name: "list-byvalue", about: "50 lists of 300 MB, sorted by value", data: "big", members: 1, greedy: flood(50, 0, "KV/Range", same(prefix("/big/").num(5, 1).num(6, 4)))},
		{name: "list-txn", about: "50 lists of 300 MB, each in a transaction", data: "big", members: 1, greedy: flood(50, 0, "KV/Txn", same(msg{}.thenRange(big)))},
		{name: "list-wtxn", about: "the same, with a put in the transaction", data: "big", members: 1, greedy: flood(50, 0, "KV/Txn", same(msg{}.thenPut(put("/g", small)).thenRange(big)))},
		{name: "one-wtxn", about: "ONE transaction of a put and 12 lists of 300 MB", data: "big", members: 1, oneCall: true, greedy: flood(1, 1, "KV/Txn", same(repeated))},
		{name: "watch-old", about: "5,000 watches on 300 MB of history, on 4 streams", data: "big", members: 1, greedy: watches(4, 1250)},
		{name: "watch-streams", about: "the same on 5,000 streams, at 100 Mbit/s", data: "big", members: 1, greedy: slowly(watches(5000, 1))},
		{name: "put-1mb", about: "500 puts of 1 MB in flight, at most 1,500 in all", members: 3, greedy: flood(500, 1500, "KV/Put", same(mb))},
		{name: "put-quota", about: "one key rewritten with 1 MB, 4 in flight; quota 64 MB", members: 1, seconds: 4, flags: "--quota-backend-bytes=64000000", greedy: flood(4, 200, "KV/Put", same(mb))},
		{name: "put-small", about: "5,000 puts of 256 B in flight", members: 3, greedy: flood(5000, 0, "KV/Put", smallPut)},
		{name: "revoke-200k", about: "a lease with 200,000 keys is revoked", members: 3, oneCall: true, prepare: bigLease, greedy: flood(1, 1, "Lease/LeaseRevoke", same(msg{}.num(1, 7)))},
		{name: "expire-100k", about: "100,000 leases expire within a second", members: 3, seconds: 9, prepare: manyLeases},
		{name: "login", about: "200 logins with a password in flight", members: 1, prepare: enableAuth, greedy: flood(200, 0, "Auth/Authenticate", same(login))},
		{name: "tls-storm", about: "500 loops of connect (mutual TLS), get, close", members: 1, greedy: reconnects},
		{name: "tls-storm-far", about: "the same from another address than the victim's", members: 1, greedy: elsewhere(reconnects)},
		{name: "count-1m", about: "200 count-only ranges over a million keys", data: "many", members: 3, greedy: flood(200, 0, "KV/Range", same(many().num(9, 1)))},
		{name: "page-1m", about: "200 ranges with limit 100 over a million keys", data: "many", members: 3, greedy: flood(200, 0, "KV/Range", same(many().num(3, 100)))},
		{name: "newest-1m", about: "8 ranges for the newest of a million keys (limit 1, sorted)", data: "many", members: 3, greedy: flood(8, 0, "KV/Range", same(many().num(3, 1).num(5, 2).num(6, 3)))},
		{name: "delete-1m", about: "one call deletes a million keys, with prev_kv", data: "many", members: 3, oneCall: true, greedy: flood(1, 1, "KV/DeleteRange", same(many().num(3, 1)))},
	}
}

// fill makes n calls, and repeats those that fail.
func fill(c *servers, n, inFlight int, method string, request func(i int) msg) error {
	cn, err := dial(c.target(c.leader))
	if err != nil {
		return err
	}
	defer cn.close()
	defer time.AfterFunc(time.Duration(setting("FILL", 75))*time.Second, cn.close).Stop()
	var next atomic.Int64
	results := make(chan error)
	for w := 0; w < inFlight; w++ {
		go func() {
			var err error
			for i := int(next.Add(1)) - 1; i < n && err == nil; i = int(next.Add(1)) - 1 {
				for try := 0; try < 20; try++ {
					if _, err = cn.call(method, request(i)); err == nil || strings.Contains(err.Error(), "already exists") {
						err = nil
						break
					}
					if err.Error() == "connection lost" {
						err = errors.New("writing the data took more than FILL seconds, or the server died")
						break
					}
					time.Sleep(100 * time.Millisecond)
				}
			}
			results <- err
		}()
	}
	for w := 0; w < inFlight; w++ {
		if e := <-results; e != nil {
			err = e
		}
	}
	return err
}

func fillKeys(c *servers, format string, keys, perTxn, size int, lease int64) error {
	value := random(size)
	return fill(c, keys/perTxn, 16, "KV/Txn", func(i int) (m msg) {
		for k := 0; k < perTxn; k++ {
			m = m.thenPut(put(fmt.Sprintf(format, i*perTxn+k), value).num(3, lease))
		}
		return
	})
}

func bigLease(c *servers) error {
	if err := fill(c, 1, 1, "Lease/LeaseGrant", same(msg{}.num(1, 3600).num(2, 7))); err != nil {
		return err
	}
	return fillKeys(c, "/leased/%06d", 200000, 125, 100, 7)
}

func manyLeases(c *servers) error {
	began := time.Now() // 10,000 lasting leases tell how long the others will take
	if err := fill(c, 10000, 1000, "Lease/LeaseGrant", func(i int) msg { return msg{}.num(1, 3600).num(2, int64(1e6+i)) }); err != nil {
		return err
	}
	end := time.Now().Add(time.Duration(least(int(12*time.Since(began)+3*time.Second), int(40*time.Second))))
	err := fill(c, 100000, 1000, "Lease/LeaseGrant", func(i int) msg {
		return msg{}.num(1, int64(math.Max(2, math.Ceil(time.Until(end).Seconds())))).num(2, int64(2e6+i))
	})
	if err != nil {
		return err
	} else if time.Until(end) < 0 {
		c.remark = "granting ended after the first expiry"
	}
	time.Sleep(time.Until(end.Add(-time.Second)))
	return err
}

func enableAuth(c *servers) error {
	t := c.target(0)
	once(t, 20*time.Second, "Auth/UserAdd", login)
	once(t, 20*time.Second, "Auth/RoleAdd", msg{}.str(1, "root"))
	once(t, 20*time.Second, "Auth/UserGrantRole", msg{}.str(1, "root").str(2, "root"))
	once(t, 20*time.Second, "Auth/AuthEnable", nil)
	r, err := once(t, 20*time.Second, "Auth/Authenticate", login)
	c.token = string(subOf(r, 2))
	return err
}
