// This file starts, watches and stops the members.

package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

var bin, work string
var port, limitMB int
var deadline time.Time

type member struct {
	cmd    *exec.Cmd
	gone   chan bool
	peak   atomic.Int64
	killed atomic.Bool
}
type cluster struct {
	name, dir, certs, token, flags, remark string
	members                                []*member
	leader                                 int
}

func (c *cluster) target(i int) target {
	return target{addr: fmt.Sprintf("127.0.0.1:%d", port+2*i), certs: c.certs, token: c.token}
}

func (m *member) alive() bool {
	select {
	case <-m.gone:
		return false
	default:
		return true
	}
}

// memory is anonymous resident memory in MB: the mapped database is left out, because the kernel can take that back.
func (m *member) memory() int64 {
	b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", m.cmd.Process.Pid))
	var kb int64
	if i := bytes.Index(b, []byte("RssAnon:")); i >= 0 {
		fmt.Sscan(string(b[i+8:]), &kb)
	}
	return kb >> 10
}

// cpu is the processor seconds that the members have used.
func (c *cluster) cpu() (seconds float64) {
	for _, m := range c.members {
		b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", m.cmd.Process.Pid))
		if !m.alive() {
			seconds += (m.cmd.ProcessState.UserTime() + m.cmd.ProcessState.SystemTime()).Seconds()
		} else if f := strings.Fields(string(b[bytes.LastIndexByte(b, ')')+1:])); len(f) > 12 {
			user, _ := strconv.ParseFloat(f[11], 64)
			system, _ := strconv.ParseFloat(f[12], 64)
			seconds += (user + system) / 100
		}
	}
	return
}

// stolen returns the seconds for which the host of this virtual machine has kept its processors waiting.
func stolen() float64 {
	b, _ := os.ReadFile("/proc/stat")
	fields := strings.Fields(string(b))
	if len(fields) < 9 {
		return 0
	}
	ticks, _ := strconv.ParseFloat(fields[8], 64)
	return ticks / 100
}

func (c *cluster) launch(i int) error {
	var peers []string
	for k := range c.members {
		peers = append(peers, fmt.Sprintf("m%d=http://127.0.0.1:%d", k, port+2*k+1))
	}
	url, peer := "http://"+c.target(i).addr, peers[i][3:]
	args := strings.Fields(c.flags + " " + os.Getenv("FLAGS"))
	if c.certs != "" {
		url = "https" + url[4:]
		args = append(args, "--cert-file="+c.certs+"/server.crt", "--key-file="+c.certs+"/server.key", "--trusted-ca-file="+c.certs+"/ca.crt", "--client-cert-auth")
	}
	cmd := exec.Command(bin, append(args, fmt.Sprintf("--name=m%d", i), fmt.Sprintf("--data-dir=%s/m%d", c.dir, i), "--listen-client-urls="+url, "--advertise-client-urls="+url,
		"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer, "--initial-cluster="+strings.Join(peers, ","))...)
	if cmd.Env = os.Environ(); setting("TELL_LIMIT", 1) == 1 {
		cmd.Env = append(cmd.Env, fmt.Sprintf("DOTNET_GCTotalPhysicalMemory=%x", limitMB<<20), fmt.Sprintf("DOTNET_GCHeapHardLimit=%x", limitMB<<20/4*3))
	}
	logs := os.Getenv("LOGS")
	if logs == "" {
		logs = work
	}
	os.MkdirAll(logs, 0o755)
	log, err := os.OpenFile(fmt.Sprintf("%s/%s.m%d.log", logs, c.name, i), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return err
	}
	m := &member{cmd: cmd, gone: make(chan bool)}
	c.members[i] = m
	go func() { cmd.Wait(); close(m.gone) }()
	go func() {
		for ; m.alive(); time.Sleep(10 * time.Millisecond) {
			if mb := m.memory(); mb > m.peak.Load() {
				if m.peak.Store(mb); mb > int64(limitMB) {
					m.killed.Store(true)
					cmd.Process.Kill()
				}
			}
		}
	}()
	return nil
}

func (c *cluster) serves(i int, wait time.Duration) bool {
	for end := time.Now().Add(wait); time.Now().Before(end) && time.Now().Before(deadline) && c.members[i].alive(); time.Sleep(50 * time.Millisecond) {
		if _, err := once(c.target(i), 2*time.Second, "KV/Put", put("/ready", nil)); err == nil {
			return true
		}
	}
	return false
}

func (c *cluster) start() error {
	for i := range c.members {
		if err := c.launch(i); err != nil {
			return err
		}
	}
	for i := range c.members {
		if !c.serves(i, 60*time.Second) {
			return fmt.Errorf("member %d did not start (LOGS=dir keeps its log)", i)
		}
	}
	c.term()
	return nil
}

// term also finds the leader.
func (c *cluster) term() (term int64) {
	for i, m := range c.members {
		if m.alive() {
			r, _ := once(c.target(i), time.Second, "Maintenance/Status", nil)
			if t := numOf(r, 6); t > term {
				term = t
			}
			if r != nil && numOf(r, 4) == numOf(subOf(r, 1), 2) {
				c.leader = i
			}
		}
	}
	return
}

func (c *cluster) stop(gently bool) {
	for _, m := range c.members {
		if m != nil && gently {
			m.cmd.Process.Signal(syscall.SIGTERM)
			select {
			case <-m.gone:
			case <-time.After(10 * time.Second):
			}
		}
		if m != nil {
			m.cmd.Process.Kill()
			<-m.gone
		}
	}
}

var seeds = map[string]error{}

// seeded returns a directory with the data, which is written only once.
func seeded(s scenario) (string, error) {
	c := &cluster{name: "seed-" + s.data, dir: fmt.Sprintf("%s/%s%d", work, s.data, s.members), members: make([]*member, s.members)}
	if err, tried := seeds[c.dir]; tried {
		return c.dir, err
	}
	err := c.start()
	if err == nil && s.data == "big" {
		err = fillKeys(c, "/big/%05d", 30000, 10, 10000, 0)
	} else if err == nil {
		err = fillKeys(c, "/many/%07d", 1000000, 125, 100, 0)
	}
	c.stop(err == nil)
	seeds[c.dir] = err
	return c.dir, err
}
