package trial

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"

	"../cluster"
	"../load"
	"../verdict"
)

// ClientCommand is the argument with which this program must run load.Serve.
const ClientCommand = "--clients"

// clientProcess is the other side of load.Serve.
type clientProcess struct {
	*cluster.Process
	output  *os.File
	encoder *json.Encoder
	decoder *json.Decoder
}

type clientProcesses []clientProcess

// add starts a process and waits until its clients are connected.
func (all *clientProcesses) add(ctx context.Context, job load.Job) error {
	// This path stays valid if the program is rebuilt during a search.
	cmd := exec.CommandContext(ctx, "/proc/self/exe", ClientCommand)
	input, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	// Unlike StdoutPipe, this pipe can still be read after the process has ended.
	output, childOutput, err := os.Pipe()
	if err != nil {
		return err
	}
	cmd.Stdout, cmd.Stderr = childOutput, os.Stderr
	cmd.Env = append(os.Environ(), fmt.Sprintf("GOMEMLIMIT=%dMiB", clientLimitMiB*3/4))
	process, err := cluster.Start(cmd, clientLimitMiB)
	childOutput.Close()
	if err != nil {
		output.Close()
		return err
	}
	p := clientProcess{process, output, json.NewEncoder(input), json.NewDecoder(output)}
	*all = append(*all, p)
	p.encoder.Encode(job)
	return p.receive(new(bool))
}

// send ignores errors, because the next receive reports a process that has ended.
func (all clientProcesses) send(message any) {
	for _, p := range all {
		p.encoder.Encode(message)
	}
}

func (p clientProcess) receive(message any) error {
	if p.decoder.Decode(message) == nil {
		return nil
	}
	if p.Kill(); p.ExceededLimit() {
		return fmt.Errorf("the clients needed more than %d MiB", clientLimitMiB)
	}
	return fmt.Errorf("the clients ended early (%s)", p.Exit())
}

func (all clientProcesses) reports() (reports []verdict.Report, err error) {
	for _, p := range all {
		var some []verdict.Report
		if err := p.receive(&some); err != nil {
			return nil, err
		}
		reports = append(reports, some...)
	}
	return reports, nil
}

func (all *clientProcesses) kill() {
	for _, p := range *all {
		p.Kill()
		p.output.Close()
	}
}
