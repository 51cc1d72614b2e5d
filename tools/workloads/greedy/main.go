// Package greedy measures what a greedy client does to a well-behaved one, in fixed scenarios. Start it with
// bench/overload/run.sh.
package greedy

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"../cluster"
)

func setting(name string, usual int) int {
	if v, err := strconv.Atoi(os.Getenv(name)); err == nil {
		return v
	}
	return usual
}

func fail(text ...any) { fmt.Fprintln(os.Stderr, text...); os.Exit(2) }

// Command is the argument with which this program must run Main.
const Command = "--scenarios"

// Main runs the scenarios that the arguments of bench/overload/run.sh name.
func Main(args []string) {
	chosen, byName := scenarios(), map[string]scenario{}
	for _, s := range chosen {
		byName[s.name] = s
	}
	if args[0] == "--greedy" {
		beGreedy(byName[args[1]], target{addr: args[2], certs: args[3]})
		return
	} else if args[0] == "--list" {
		for _, s := range chosen {
			fmt.Printf("%-14s %d member(s)  %s\n", s.name, s.members, s.about)
		}
		return
	} else if len(args) < 2 {
		fail("usage: bench/overload/run.sh BIN PORT [SCENARIO...]")
	}
	var err error
	if bin, err = cluster.FindProgram(args[0]); err != nil {
		fail(err)
	}
	port, _ = strconv.Atoi(args[1])
	for p := port; p < port+6; p++ { // never send load to a server that somebody else started
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", p))
		if err != nil || port <= 0 {
			fail("port", p, "cannot be used")
		}
		l.Close()
	}
	if names := strings.Fields(strings.ReplaceAll(strings.Join(args[2:], " "), ",", " ")); len(names) > 0 {
		chosen = nil
		for _, name := range names {
			if chosen = append(chosen, byName[name]); byName[name].name == "" {
				fail("unknown scenario", name, "(see --list)")
			}
		}
	}
	workspace, err := cluster.NewWorkspace()
	if err != nil {
		fail(err)
	}
	work = workspace.Dir
	limitMB, deadline = setting("LIMIT_MB", 1024), time.Now().Add(time.Duration(setting("BUDGET", 1200)-3)*time.Second)
	time.AfterFunc(time.Until(deadline), func() {
		fmt.Fprintln(os.Stderr, "stopped early: BUDGET")
		workspace.Exit(2)
	})
	fmt.Println("# Victim: 50 puts, gets and renewals (TTL 5 s) per second; ms as p50/p99/max. watch: longest ms from put to event. late: s by which an abandoned")
	fmt.Println("# lease outlived its TTL. elect: new terms. MB: anonymous memory of the largest member, before>peak. cpu: cores the servers got. noise: longest ms the victim's own timer was late.")
	fmt.Printf(row, "scenario", "put", "get", "renew", "watch", "errs", "lease", "late", "elect", "MB", "cpu", "noise", "server", "notes")
	status := 0
	for _, s := range chosen {
		if time.Until(deadline) < 15*time.Second {
			err = errors.New("out of time (BUDGET)")
		} else {
			err = run(s)
		}
		if err != nil {
			fmt.Printf("%-14s NOT MEASURED: %v\n", s.name, err)
			status = 1
		}
	}
	workspace.Exit(status)
}
