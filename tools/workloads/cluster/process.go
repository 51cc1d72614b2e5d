// Package cluster starts, watches and stops members, proxies and other child processes.
package cluster

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Process is a child process whose memory is limited.
type Process struct {
	cmd               *exec.Cmd
	gone              chan struct{}
	limitMiB, peakMiB atomic.Int64
	exceeded          atomic.Bool
}

// running holds the live children, so that an interrupted program can end them before it removes their files.
var running = struct {
	sync.Mutex
	processes map[*Process]bool
	closed    bool
}{processes: map[*Process]bool{}}

// Start starts a process, and kills it if its anonymous memory exceeds the limit, as a container would.
func Start(cmd *exec.Cmd, limitMiB int) (*Process, error) {
	running.Lock()
	defer running.Unlock()
	if running.closed {
		return nil, fmt.Errorf("%s was not started, because this program is stopping", cmd.Path)
	}
	// The process group keeps Ctrl-C from the child, whose exit would look like a crash.
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	p := &Process{cmd: cmd, gone: make(chan struct{})}
	p.SetLimit(limitMiB)
	running.processes[p] = true
	go p.watchMemory()
	go func() {
		cmd.Wait()
		close(p.gone)
		running.Lock()
		defer running.Unlock()
		delete(running.processes, p)
	}()
	return p, nil
}

// StartLogged starts a process whose output is appended to a file.
func StartLogged(cmd *exec.Cmd, limitMiB int, logFile string) (*Process, error) {
	log, err := os.OpenFile(logFile, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd.Stdout, cmd.Stderr = log, log
	return Start(cmd, limitMiB)
}

func killAll() {
	running.Lock()
	defer running.Unlock()
	running.closed = true
	for p := range running.processes {
		p.Kill()
	}
}

func (p *Process) watchMemory() {
	for ; p.Alive(); time.Sleep(10 * time.Millisecond) {
		used := p.MemoryMiB()
		if used > p.peakMiB.Load() {
			p.peakMiB.Store(used)
		}
		if used > p.limitMiB.Load() {
			p.exceeded.Store(true)
			p.Kill()
		}
	}
}

// SetLimit changes the amount of memory above which the process is killed.
func (p *Process) SetLimit(mib int) { p.limitMiB.Store(int64(mib)) }

// ExceededLimit reports whether the process was killed for its use of memory.
func (p *Process) ExceededLimit() bool { return p.exceeded.Load() }

// PeakMiB returns the most memory that the process has used since it started, or since ResetPeak.
func (p *Process) PeakMiB() int64 { return p.peakMiB.Load() }

// ResetPeak forgets the earlier use of memory.
func (p *Process) ResetPeak() { p.peakMiB.Store(p.MemoryMiB()) }

// MemoryMiB returns the anonymous resident memory. It leaves out the mapped database, which the kernel can take back.
func (p *Process) MemoryMiB() int64 { return p.status("RssAnon:") >> 10 }

func (p *Process) status(field string) (value int64) {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	if _, rest, found := bytes.Cut(text, []byte(field)); found {
		fmt.Sscan(string(rest), &value)
	}
	return value
}

// CPUSeconds returns the processor time that the process has used.
func (p *Process) CPUSeconds() float64 {
	if !p.Alive() {
		return (p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime()).Seconds()
	}
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.cmd.Process.Pid))
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	if len(fields) <= 12 {
		return 0
	}
	user, _ := strconv.ParseFloat(fields[11], 64)
	system, _ := strconv.ParseFloat(fields[12], 64)
	return (user + system) / 100
}

// Alive reports whether the process still runs.
func (p *Process) Alive() bool {
	select {
	case <-p.gone:
		return false
	default:
		return true
	}
}

// Exit waits for the end of the process and describes it.
func (p *Process) Exit() string {
	<-p.gone
	return p.cmd.ProcessState.String()
}

// Signal sends a signal, unless the process has ended.
func (p *Process) Signal(signal syscall.Signal) { p.cmd.Process.Signal(signal) }

// Wait reports whether the process ends within the timeout.
func (p *Process) Wait(timeout time.Duration) bool {
	select {
	case <-p.gone:
		return true
	case <-time.After(timeout):
		return false
	}
}

// Kill ends the process and waits for that.
func (p *Process) Kill() {
	p.Signal(syscall.SIGKILL)
	<-p.gone
}

// Stop asks the process to end, and kills it after the timeout. It reports whether the process ended by itself.
func (p *Process) Stop(timeout time.Duration) bool {
	defer p.Kill()
	p.Signal(syscall.SIGTERM)
	return p.Wait(timeout)
}
