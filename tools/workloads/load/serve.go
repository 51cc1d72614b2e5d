// Package load runs the clients of a workload. They have processes of their own, so that a crowd cannot starve the
// modest clients in Go's scheduler, and so that nothing of one run remains in the next.
package load

import (
	"compress/flate"
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"time"

	"google.golang.org/grpc/encoding/gzip"

	"../cluster"
	"../plan"
	"../verdict"
)

// Job is the first message to a client process.
type Job struct {
	Groups           []plan.Group
	Data             plan.Data
	HotVersion       int64 // The version of the hot key before the start.
	GRPCURL, HTTPURL string
	UnusedURL        string // Nothing listens at this URL.
	Certs            string
	Auth             bool
}

const (
	callDrainTime  = 2 * time.Second
	watchDrainTime = 10 * time.Second
	silenceTime    = 6 * time.Second
)

// Serve is the main function of a client process. Its input and output are JSON values, in this order:
//
//  1. It reads a Job, connects the clients and writes true.
//  2. It reads the start time, and the clients start.
//  3. It reads any value, and the paused clients resume.
//  4. It reads any value, and the clients finish at full speed. It writes a verdict.Report for each group.
func Serve(input io.Reader, output io.Writer) error {
	decoder, encoder := json.NewDecoder(input), json.NewEncoder(output)
	var job Job
	if err := decoder.Decode(&job); err != nil {
		return err
	}
	phases := newPhases()
	groups, err := launch(&job, phases)
	if err != nil {
		return err
	}
	if err := encoder.Encode(true); err != nil {
		return err
	}

	var ignored any
	for _, next := range []struct {
		message any
		phase   chan struct{}
	}{{&phases.start, phases.started}, {&ignored, phases.resumed}, {&ignored, phases.stopped}} {
		if err := decoder.Decode(next.message); err != nil {
			return err
		}
		close(next.phase)
	}

	stop := time.Now()
	var reports []verdict.Report
	for _, g := range groups {
		silent := g.drain(stop)
		g.mutex.Lock() // The lock is never released, so the clients begin no call that the report would miss.
		g.report.Finish(time.Since(phases.start), silent)
		reports = append(reports, g.report)
	}
	return encoder.Encode(reports)
}

func launch(job *Job, phases *phases) (groups []*group, err error) {
	gzip.SetLevel(flate.BestSpeed)
	var config *tls.Config
	if job.Certs != "" {
		if config, err = cluster.ClientTLS(job.Certs); err != nil {
			return nil, err
		}
	}
	for _, description := range job.Groups {
		g := &group{Group: description, job: job, phases: phases, tls: config}
		if err := g.launch(context.Background()); err != nil {
			return nil, err
		}
		groups = append(groups, g)
	}
	return groups, nil
}

// drain waits for the clients to finish. It reports whether watchers that still expect events have received nothing
// for a long time. Watchers that are only slow are not silent.
func (g *group) drain(stop time.Time) (silent bool) {
	limit := callDrainTime
	if g.IsWatch() {
		limit = watchDrainTime
	}
	received, lastProgress := g.received.Load(), time.Now()
	for g.active.Load() > 0 && g.Behavior != plan.Gone && time.Since(stop) < limit {
		time.Sleep(20 * time.Millisecond)
		if now := g.received.Load(); now != received {
			received, lastProgress = now, time.Now()
		} else if time.Since(lastProgress) > silenceTime {
			return true
		}
	}
	return false
}
