// This file has the well-behaved client, and measures one scenario.

package greedy

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"runtime"
	"sort"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// begin starts timing a call. Calls are made on schedule, whether or not earlier ones have been answered.
func (t *tally) begin() func(error) {
	t.Lock()
	defer t.Unlock()
	if t.pending == nil {
		t.pending = map[int]time.Time{}
	}
	t.ids++
	id, began := t.ids, time.Now()
	t.pending[id] = began
	return func(err error) {
		t.note(0, err)
		t.Lock()
		defer t.Unlock()
		delete(t.pending, id)
		if err == nil || time.Since(began) > time.Second {
			t.times = append(t.times, time.Since(began).Seconds()*1000)
		}
	}
}

func (t *tally) open() int { t.Lock(); defer t.Unlock(); return len(t.pending) }

// close gives p50/p99/max. What is unanswered counts as an error, and with the time it has waited.
func (t *tally) close(all *tally) string {
	t.Lock()
	defer t.Unlock()
	times := append([]float64{}, t.times...)
	for _, began := range t.pending {
		times = append(times, time.Since(began).Seconds()*1000)
		all.note(0, errors.New("unanswered"))
	}
	for e, n := range t.errs {
		for ; n > 0; n-- {
			all.note(0, errors.New(e))
		}
	}
	if sort.Float64s(times); len(times) == 0 {
		return "-"
	}
	return fmt.Sprintf("%.0f/%.0f/%.0f", times[len(times)/2], times[len(times)*99/100], times[len(times)-1])
}

const row = "%-14s %-17s %-17s %-17s %6s %5s %-5s %6s %5s %-10s %4s %5s %-9s %s\n"

func run(s scenario) error {
	c := newServers(s.name, work+"/run", s.members, s.flags)
	defer os.RemoveAll(c.Dir)
	defer c.Kill()
	if s.data != "" {
		from, err := seeded(s)
		if err != nil {
			return err
		}
		if out, err := exec.Command("sh", "-c", `cp -a "$1" "$2" && find "$2" -type f -exec sync {} +`, "sh", from, c.Dir).CombinedOutput(); err != nil {
			return fmt.Errorf("copy: %s", out)
		}
	}
	// A virtual disk can stall seconds after large files were written or deleted, as the previous scenario's were.
	syscall.Sync()
	time.Sleep(time.Duration(setting("SETTLE", 8)) * time.Second)
	if strings.HasPrefix(s.name, "tls-storm") {
		if err := c.requireCertificates(); err != nil {
			return err
		}
	}
	err := c.start()
	if err == nil && s.prepare != nil {
		err = s.prepare(c)
	}
	if err != nil {
		return err
	}
	termBefore := c.term()
	home := c.target((c.leader + 1) % s.members) // with three members, the greedy client is at the leader and the victim at a follower
	v, err := dial(home)
	if err != nil {
		return err
	}
	defer v.close()
	guard := time.AfterFunc(20*time.Second, v.close)
	if _, err = v.call("Lease/LeaseGrant", msg{}.num(1, 5).num(2, 1)); err != nil {
		return err
	}
	guard.Stop()

	var puts, gets, renewals, fresh, seen tally
	var lost atomic.Bool
	var canaryDue, canaryGone, lag, noise atomic.Int64
	origin := time.Now()
	now := func() int64 { return int64(time.Since(origin)) }
	raise := func(a *atomic.Int64, v int64) {
		if v > a.Load() {
			a.Store(v)
		}
	}
	v.open("Watch/Watch", func(b []byte) {
		each(b, func(f int, _ int64, event []byte) {
			if kv := subOf(event, 2); f == 11 && numOf(event, 1) == 1 {
				canaryGone.Store(now())
			} else if f == 11 && len(subOf(kv, 5)) == 8 {
				raise(&lag, now()-int64(binary.BigEndian.Uint64(subOf(kv, 5))))
				seen.note(0, nil)
			}
		})
	}).send(msg{}.sub(1, prefix("/v/")), false)
	renew := func() error {
		r, err := v.call("Lease/LeaseKeepAlive", msg{}.num(1, 1))
		if err == nil && numOf(r, 3) <= 0 {
			lost.Store(true)
		}
		return err
	}
	var base int64
	for _, m := range c.Members() {
		if m.ResetPeak(); m.PeakMiB() > base {
			base = m.PeakMiB()
		}
	}

	var report bytes.Buffer
	var greedy *exec.Cmd
	var input io.Closer
	finished := make(chan bool)
	if t := c.target(c.leader); s.greedy != nil {
		self, _ := os.Executable()
		greedy = exec.Command(self, Command, "--greedy", s.name, t.addr, t.certs)
		greedy.Stdout, greedy.Stderr, greedy.SysProcAttr = &report, os.Stderr, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		input, _ = greedy.StdinPipe()
		if err := greedy.Start(); err != nil {
			return err
		}
		go func() { greedy.Wait(); close(finished) }()
	}
	if s.seconds == 0 {
		s.seconds = 6
	}
	length := time.Duration(least(s.seconds+setting("LONGER", 0), 16)) * time.Second
	var diedAt time.Duration
	began, cpuBefore, stolenBefore := time.Now(), c.cpu(), stolen()
	for tick := 0; diedAt == 0; tick++ {
		due := began.Add(time.Duration(tick) * 20 * time.Millisecond)
		time.Sleep(time.Until(due))
		raise(&noise, int64(time.Since(due)))
		if passed := due.Sub(began); passed >= length {
			waits := s.oneCall && passed < 14*time.Second
			select {
			case <-finished:
				waits = false
			default:
			}
			if !waits {
				break
			}
		}
		for _, m := range c.Members() {
			if !m.Alive() {
				diedAt = time.Since(began)
			}
		}
		p, g, r, stamp := puts.begin(), gets.begin(), renewals.begin(), binary.BigEndian.AppendUint64(nil, uint64(now()))
		go func() { _, err := v.call("KV/Put", put("/v/key", stamp)); p(err) }()
		go func() { _, err := v.call("KV/Range", msg{}.str(1, "/v/key")); g(err) }()
		go func() { r(renew()) }()
		if tick%50 == 25 && (c.token != "" || c.Certs != "") {
			go func(done func(error)) {
				method, m := "KV/Range", msg{}.str(1, "/v/key")
				if c.token != "" {
					method, m = "Auth/Authenticate", login
				}
				_, err := once(target{addr: home.addr, certs: home.certs}, 20*time.Second, method, m)
				done(err)
			}(fresh.begin())
		}
		if tick == 40 { // the lease of a holder that has died: is its key deleted on time?
			go func() {
				if _, err := v.call("Lease/LeaseGrant", msg{}.num(1, 2).num(2, 2)); err == nil {
					due := now() + 2e9
					if _, err = v.call("KV/Put", put("/v/canary", nil).num(3, 2)); err == nil {
						canaryDue.Store(due)
					}
				}
			}()
		}
	}
	cores := (c.cpu() - cpuBefore) / time.Since(began).Seconds()
	steal := 100 * (stolen() - stolenBefore) / time.Since(began).Seconds() / float64(runtime.NumCPU())
	if greedy != nil {
		input.Close()
		select {
		case <-finished:
		case <-time.After(2 * time.Second):
			greedy.Process.Kill()
			<-finished
		}
	}
	for end := time.Now().Add(3 * time.Second); time.Now().Before(end) && puts.open()+gets.open()+renewals.open()+fresh.open() > 0; time.Sleep(100 * time.Millisecond) {
		go renew()
	}
	time.Sleep(100 * time.Millisecond)

	var all tally
	var notes []string
	p, g, r := puts.close(&all), gets.close(&all), renewals.close(&all)
	if c.token != "" || c.Certs != "" {
		notes = append(notes, "victim's new session "+fresh.close(&all)+" ms")
	}
	errs, text := all.errors()
	if errs > 0 {
		notes = append(notes, "victim: "+text)
	}
	puts.Lock()
	seen.Lock()
	if seen.ok < puts.ok && diedAt == 0 {
		notes = append(notes, fmt.Sprintf("%d events not yet delivered", puts.ok-seen.ok))
	}
	seen.Unlock()
	puts.Unlock()
	lease, late, elections := "kept", "-", "?"
	if lost.Load() {
		lease = "LOST"
	}
	if due, gone := canaryDue.Load(), canaryGone.Load(); due > 0 && gone > 0 {
		late = fmt.Sprintf("%.1f", math.Max(0, float64(gone-due)/1e9))
	} else if due > 0 && now() > due && diedAt == 0 {
		late = fmt.Sprintf(">%.1f", float64(now()-due)/1e9)
	}
	if term := c.term(); term > 0 {
		elections = fmt.Sprint(term - termBefore)
	}
	var peak int64
	fate := "up"
	for i, m := range c.Members() {
		if m.PeakMiB() > peak {
			peak = m.PeakMiB()
		}
		if m.Alive() && !m.ExceededLimit() {
			continue
		}
		if m.Kill(); diedAt == 0 {
			diedAt = time.Since(began)
		}
		if fate, lease = "OOM-KILL", "-"; !m.ExceededLimit() {
			fate, notes = "CRASH", append(notes, m.Exit())
		}
		notes = append(notes, fmt.Sprintf("m%d dead at %.1f s", i, diedAt.Seconds()))
		if s.oneCall && c.Launch(i) == nil { // the request is in the log: does it come again?
			if c.serves(i, 12*time.Second) {
				notes = append(notes, "restarts")
			} else if c.Member(i).Alive() {
				notes = append(notes, "not serving 12 s after a restart")
			} else {
				notes = append(notes, "DIES AGAIN on restart")
			}
		}
	}
	if steal >= 5 {
		notes = append(notes, fmt.Sprintf("the host took %.0f%% of the CPU time", steal))
	}
	if c.remark != "" {
		notes = append(notes, c.remark)
	}
	if greedy != nil {
		notes = append(notes, "greedy: "+report.String())
	}
	fmt.Printf(row, s.name, p, g, r, fmt.Sprint(lag.Load()/1e6), fmt.Sprint(errs), lease, late, elections, fmt.Sprintf("%d>%d", base, peak),
		fmt.Sprintf("%.1f", cores), fmt.Sprint(noise.Load()/1e6), fate, strings.Join(notes, "; "))
	return nil
}
