// This program searches for workloads that work on etcd and fail on netcd. Start it with run.sh.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"time"

	"./cluster"
	"./greedy"
	"./load"
	"./plan"
	"./trial"
)

const usage = `Runs generated workloads against a server, and compares its failures with those of a reference.

Usage: tools/workloads/run.sh [OPTION ...] [SEED | FIRST-LAST | FILE.json ...]

  tools/workloads/run.sh --minutes 30               try fresh seeds for half an hour
  tools/workloads/run.sh --verbose 17               run one seed and show the counts of each run
  tools/workloads/run.sh --print 1-20               show workloads without running them
  tools/workloads/run.sh --subject /usr/bin/etcd 1  test another server

The exit status is 0 if all workloads passed, 1 if one failed or could not be run, and 2 for wrong arguments.

Options:
`

func main() {
	switch arguments := os.Args[1:]; {
	case len(arguments) == 1 && arguments[0] == trial.ClientCommand:
		exitOn(load.Serve(os.Stdin, os.Stdout))
	case len(arguments) > 1 && arguments[0] == greedy.Command:
		greedy.Main(arguments[1:])
	default:
		searchMain()
	}
}

func exitOn(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(2)
	}
}

func searchMain() {
	s := search{details: io.Discard}
	flag.StringVar(&s.subject, "subject", "artifacts/netcd", "The server to test, or its directory")
	flag.StringVar(&s.reference, "reference", os.Getenv("REFERENCE"), "The server to compare with, or its directory")
	flag.IntVar(&s.runs, "runs", 6, "The most runs of one workload, with the subject and the reference in turns")
	flag.DurationVar(&s.reduceTime, "reduce", 5*time.Minute, "The time for reducing each failed workload (0 for none)")
	flag.StringVar(&s.symptom, "symptom", "", "Reduce the failure whose name begins with this, instead of the first")
	flag.StringVar(&s.keep, "keep", "", "A directory in which to keep logs and reduced workloads")
	var scope plan.Scope
	flag.BoolVar(&scope.SmallMemory, "small-memory", false, "Also generate memory limits below the supported 1 GiB")
	flag.BoolVar(&scope.HAProxy, "haproxy", false, "Also generate workloads behind HAProxy in HTTP mode")
	minutes := flag.Float64("minutes", 0, "Start fresh seeds for this many minutes, after any that are named")
	printOnly := flag.Bool("print", false, "Show the named workloads without running them")
	verbose := flag.Bool("verbose", false, "Show the events and counts of each run")
	flag.Usage = func() {
		fmt.Fprint(os.Stderr, usage)
		flag.PrintDefaults()
	}
	flag.Parse()
	workloads, err := parseWorkloads(flag.Args(), scope)
	exitOn(err)
	if len(workloads) == 0 && (*minutes <= 0 || *printOnly) {
		exitOn(errors.New("name a seed, or pass --minutes to try fresh ones; --help has examples"))
	}
	if *printOnly {
		for _, w := range workloads {
			fmt.Printf("seed %d\n%v\n", w.Seed, w)
		}
		return
	}
	if *verbose {
		s.details = os.Stdout
	}
	exitOn(s.checkOptions())
	workspace, err := cluster.NewWorkspace()
	exitOn(err)
	s.dir = workspace.Dir

	results := map[bool]int{}
	for _, w := range workloads {
		results[s.examine(w)]++
	}
	for end := time.Now().Add(time.Duration(*minutes * float64(time.Minute))); time.Now().Before(end); {
		results[s.examine(plan.Generate(freshSeed(), scope))]++
	}
	fmt.Printf("Workloads: %d passed, %d failed\n", results[true], results[false])
	if results[false] > 0 {
		workspace.Exit(1)
	}
	workspace.Exit(0)
}

func (s *search) checkOptions() (err error) {
	if s.runs < 1 {
		return errors.New("--runs must be at least 1")
	}
	if s.subject, err = cluster.FindProgram(s.subject); err != nil {
		return fmt.Errorf("%w; build netcd with `scripts/publish.sh artifacts/netcd`, or pass --subject", err)
	}
	if s.reference, err = cluster.FindProgram(s.reference); err != nil {
		return fmt.Errorf("%w; install etcd with scripts/real-etcd.sh, or pass --reference", err)
	}
	if s.keep != "" {
		return os.MkdirAll(s.keep, 0o755)
	}
	return nil
}
