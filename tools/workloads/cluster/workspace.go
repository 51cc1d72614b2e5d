package cluster

import (
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
)

// Workspace is the temporary directory of this program.
type Workspace struct {
	Dir     string
	exiting sync.Mutex
}

// NewWorkspace creates the directory. If a signal interrupts the program, it exits through Exit with status 2.
func NewWorkspace() (*Workspace, error) {
	dir, err := os.MkdirTemp("", "netcd-workloads.")
	if err != nil {
		return nil, err
	}
	w := &Workspace{Dir: dir}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	// A closed output must not skip the cleanup. It cannot stop the program either, because sockets raise it too.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	go func() {
		fmt.Fprintf(os.Stderr, "Stopping early: %v.\n", <-signals)
		w.Exit(2)
	}()
	return w, nil
}

// Exit kills all child processes, removes the directory and ends the program.
func (w *Workspace) Exit(status int) {
	w.exiting.Lock()
	os.Stdout.Close() // The killed members must not be reported as crashes.
	killAll()
	// Other goroutines may still create files, so one pass can fail.
	for attempt := 0; attempt < 100 && os.RemoveAll(w.Dir) != nil; attempt++ {
	}
	os.Exit(status)
}
