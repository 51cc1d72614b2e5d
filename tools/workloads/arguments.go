package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"./plan"
)

const maxSeedsInRange = 100_000

// parseWorkloads accepts seeds, ranges of seeds, and files with a workload in JSON.
func parseWorkloads(arguments []string, scope plan.Scope) (workloads []plan.Workload, err error) {
	for _, argument := range arguments {
		if strings.HasSuffix(argument, ".json") {
			w, err := readWorkload(argument)
			if err != nil {
				return nil, fmt.Errorf("cannot use %s: %w", argument, err)
			}
			workloads = append(workloads, w)
			continue
		}
		from, to, isRange := strings.Cut(argument, "-")
		if !isRange {
			to = from
		}
		first, firstErr := strconv.ParseInt(from, 10, 32)
		last, lastErr := strconv.ParseInt(to, 10, 32)
		if firstErr != nil || lastErr != nil || last < first || last-first >= maxSeedsInRange {
			return nil, fmt.Errorf("%q is not a seed, a range like 1-9 or a .json file; options go first", argument)
		}
		for seed := first; seed <= last; seed++ {
			workloads = append(workloads, plan.Generate(seed, scope))
		}
	}
	return workloads, nil
}

func readWorkload(path string) (w plan.Workload, err error) {
	file, err := os.Open(path)
	if err != nil {
		return w, err
	}
	defer file.Close()
	decoder := json.NewDecoder(file)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&w); err != nil {
		return w, err
	}
	return w, w.Validate()
}

func freshSeed() int64 { return time.Now().UnixMicro() % 1_000_000_000 }
