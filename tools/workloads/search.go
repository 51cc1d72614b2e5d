package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"./plan"
	"./trial"
	"./verdict"
)

// search runs workloads and reports their failures.
type search struct {
	subject, reference string
	dir, keep          string
	runs               int
	reduceTime         time.Duration
	symptom            string
	details            io.Writer
	trials             int
}

func (s *search) run(w plan.Workload, role, program string) (verdict.Outcome, error) {
	options := trial.Options{Program: program, Dir: s.dir, Details: s.details}
	if s.trials++; s.keep != "" {
		options.LogPrefix = filepath.Join(s.keep, fmt.Sprintf("%d.run%d.%s.", w.Seed, s.trials, role))
	}
	fmt.Fprintf(s.details, "Run %d, with the %s:\n%v\n", s.trials, role, w)
	outcome, err := trial.Run(w, options)
	fmt.Fprintf(s.details, "  peak %d MiB, symptoms %v, work %v\n", outcome.PeakMiB, outcome.Symptoms, outcome.Work)
	if err != nil {
		err = fmt.Errorf("with the %s, %w", role, err)
	}
	return outcome, err
}

func (s *search) judge(w plan.Workload, runs int) (verdict.Judgment, error) {
	return verdict.Judge(runs,
		func() (verdict.Outcome, error) { return s.run(w, "subject", s.subject) },
		func() (verdict.Outcome, error) { return s.run(w, "reference", s.reference) })
}

// examine judges a workload, prints the result, and reports whether the workload passed.
func (s *search) examine(w plan.Workload) bool {
	began := time.Now()
	s.trials = 0
	judgment, err := s.judge(w, s.runs)
	effort := fmt.Sprintf("(runs: %d, %.0f s)", s.trials, time.Since(began).Seconds())
	switch {
	case len(judgment.Failures) > 0:
		fmt.Printf("FAILED seed %d %s\n", w.Seed, effort)
		if s.runs < 3 {
			fmt.Println("  With so few runs, failures that depend on timing are not confirmed.")
		}
		printJudgment(w, judgment)
		s.reduce(w, judgment.Failures)
	case err != nil:
		fmt.Printf("NOT RUN seed %d %s: %v\n%v\n", w.Seed, effort, err, w)
	default:
		fmt.Printf("passed seed %d %s\n", w.Seed, effort)
		return true
	}
	return false
}

func printJudgment(w plan.Workload, judgment verdict.Judgment) {
	for _, failure := range judgment.Failures {
		fmt.Printf("  %v\n", failure)
	}
	if reference := judgment.Reference; reference != nil {
		var symptoms []string
		for _, symptom := range reference.Symptoms {
			symptoms = append(symptoms, symptom.ID())
		}
		if len(symptoms) == 0 {
			symptoms = []string{"no symptoms"}
		}
		fmt.Printf("  The reference used %d MiB and had %s.\n", reference.PeakMiB, strings.Join(symptoms, ", "))
	}
	fmt.Println(w)
}

// reduce prints the simplest workload that it finds in time which still has the first of the chosen failures.
func (s *search) reduce(w plan.Workload, failures []verdict.Symptom) {
	var target *verdict.Symptom
	for i := len(failures) - 1; i >= 0; i-- {
		if strings.HasPrefix(failures[i].ID(), s.symptom) {
			target = &failures[i]
		}
	}
	if target == nil || s.reduceTime <= 0 {
		return
	}
	// Only a lack of work needs the reference to be seen at all.
	runs := 1
	if target.Kind == verdict.LessWork {
		runs = 2
	}
	fmt.Printf("  Reducing %s for up to %v.\n", target.ID(), s.reduceTime)
	deadline, isReduced := time.Now().Add(s.reduceTime), false
	reduced := plan.Reduce(w, func(candidate plan.Workload) bool {
		if time.Now().After(deadline) {
			return false
		}
		judgment, err := s.judge(candidate, runs)
		fails := err == nil && verdict.Contains(judgment.Failures, target.ID())
		isReduced = isReduced || fails
		return fails
	})
	if !isReduced {
		fmt.Println("  No simpler workload had this failure.")
		return
	}
	judgment, _ := s.judge(reduced, 2)
	if !verdict.Contains(judgment.Failures, target.ID()) {
		fmt.Println("  The reduced workload failed once, but another run did not distinguish it from the reference.")
	}
	printJudgment(reduced, judgment)
	if err := s.save(reduced, target.Kind); err != nil {
		fmt.Fprintln(os.Stderr, "Cannot save the reduced workload:", err)
	}
}

func (s *search) save(w plan.Workload, kind verdict.Kind) error {
	text, err := json.Marshal(w)
	if err != nil {
		return err
	}
	if s.keep == "" {
		fmt.Printf("  To replay it, pass a file with this content:\n  %s\n", text)
		return nil
	}
	path := filepath.Join(s.keep, fmt.Sprintf("%d.%s.json", w.Seed, kind))
	fmt.Printf("  To replay it, pass %s.\n", path)
	return os.WriteFile(path, text, 0o644)
}
