// This file prepares the members of a scenario.

package greedy

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"../cluster"
)

var bin, work string
var port, limitMB int
var deadline time.Time

type servers struct {
	*cluster.Cluster
	token, remark string
	leader        int
}

func newServers(name, dir string, members int, flags string) *servers {
	logs := os.Getenv("LOGS")
	if logs == "" {
		logs = work
	} else {
		os.MkdirAll(logs, 0o755)
	}
	options := cluster.Options{
		Program: bin, Dir: dir, LogPrefix: logs + "/" + name + ".", LimitMiB: limitMB,
		Flags: strings.Fields(flags + " " + os.Getenv("FLAGS")),
	}
	for i := 0; i < 2*members; i++ {
		options.Addresses = append(options.Addresses, fmt.Sprintf("127.0.0.1:%d", port+i))
	}
	if setting("TELL_LIMIT", 1) == 1 {
		options.Env = cluster.ContainerEnv(limitMB)
	}
	return &servers{Cluster: cluster.New(options)}
}

// requireCertificates makes the members use mutual TLS. The client loads its certificates only once.
func (c *servers) requireCertificates() error {
	c.Certs = work + "/certs"
	c.Flags = append(c.Flags, "--trusted-ca-file="+c.Certs+"/ca.crt", "--client-cert-auth")
	if _, err := os.Stat(c.Certs); err == nil {
		return nil
	}
	return cluster.MakeCerts(c.Certs, "127.0.0.1")
}

func (c *servers) target(i int) target {
	return target{addr: c.Address(i), certs: c.Certs, token: c.token}
}

// cpu is the processor seconds that the members have used.
func (c *servers) cpu() (seconds float64) {
	for _, m := range c.Members() {
		seconds += m.CPUSeconds()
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

func (c *servers) serves(i int, wait time.Duration) bool {
	for end := time.Now().Add(wait); time.Now().Before(end) && time.Now().Before(deadline) && c.Member(i).Alive(); time.Sleep(50 * time.Millisecond) {
		if _, err := once(c.target(i), 2*time.Second, "KV/Put", put("/ready", nil)); err == nil {
			return true
		}
	}
	return false
}

func (c *servers) start() error {
	if err := c.LaunchAll(); err != nil {
		return err
	}
	for i := range c.Members() {
		if !c.serves(i, 60*time.Second) {
			return fmt.Errorf("member %d did not start (LOGS=dir keeps its log)", i)
		}
	}
	c.term()
	return nil
}

// term also finds the leader.
func (c *servers) term() (term int64) {
	for i, m := range c.Members() {
		if m.Alive() {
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

var seeds = map[string]error{}

// seeded returns a directory with the data, which is written only once.
func seeded(s scenario) (string, error) {
	c := newServers("seed-"+s.data, fmt.Sprintf("%s/%s%d", work, s.data, s.members), s.members, "")
	if err, tried := seeds[c.Dir]; tried {
		return c.Dir, err
	}
	defer c.Kill()
	err := c.start()
	if err == nil && s.data == "big" {
		err = fillKeys(c, "/big/%05d", 30000, 10, 10000, 0)
	} else if err == nil {
		err = fillKeys(c, "/many/%07d", 1000000, 125, 100, 0)
	}
	for i := 0; i < c.Size() && err == nil; i++ {
		c.Member(i).Stop(10 * time.Second)
	}
	seeds[c.Dir] = err
	return c.Dir, err
}
