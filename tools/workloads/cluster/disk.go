package cluster

import (
	"fmt"
	"os"
	"os/exec"
	"time"
)

// SlowDisk delays every sync of a running member. The returned tracer ends when that member does.
func (c *Cluster) SlowDisk(i int, delay time.Duration) (*Process, error) {
	member, log := c.Member(i), c.LogPrefix+"strace.log"
	cmd := exec.Command("strace", "-f", "-qq", "-o", os.DevNull, "-e", "trace=fsync,fdatasync",
		"-e", fmt.Sprintf("inject=fsync,fdatasync:delay_exit=%d", delay.Microseconds()),
		"-p", fmt.Sprint(member.cmd.Process.Pid))
	tracer, err := StartLogged(cmd, helperLimitMiB, log)
	if err != nil {
		return nil, err
	}
	return tracer, awaitHelper(tracer, log, func() bool { return member.status("TracerPid:") != 0 })
}
