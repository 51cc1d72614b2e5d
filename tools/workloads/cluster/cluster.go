package cluster

import (
	"fmt"
	"math/rand"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// Options describes a cluster.
type Options struct {
	Program   string
	Dir       string   // The members keep their data here.
	LogPrefix string   // The logs are named LogPrefix + "m0.log" and so on.
	Addresses []string // Each member has a client address, followed by a peer address.
	Certs     string   // If this names a directory from MakeCerts, clients must use TLS.
	Flags     []string
	Env       []string
	LimitMiB  int
}

// Cluster is a set of members that can be restarted. It is safe for concurrent use.
type Cluster struct {
	Options
	mutex   sync.Mutex
	members []*Process
}

// New returns a cluster whose members have not been launched.
func New(options Options) *Cluster {
	return &Cluster{Options: options, members: make([]*Process, len(options.Addresses)/2)}
}

// FindProgram returns the path of a server, given that path or its directory.
func FindProgram(path string) (string, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, "etcd")
	}
	path, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	return exec.LookPath(path)
}

// FreeAddresses returns unused ports of a random loopback address. Outgoing connections do not start from that
// address, so they cannot take a port while its member restarts.
func FreeAddresses(count int) (addresses []string, err error) {
	random := rand.New(rand.NewSource(time.Now().UnixNano()))
	host := fmt.Sprintf("127.%d.%d.1", 1+random.Intn(250), random.Intn(250))
	for len(addresses) < count {
		listener, err := net.Listen("tcp", host+":0")
		if err != nil {
			return nil, err
		}
		defer listener.Close()
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses, nil
}

// ContainerEnv returns the settings that .NET derives from a container's memory limit.
func ContainerEnv(limitMiB int) []string {
	return []string{
		fmt.Sprintf("DOTNET_GCTotalPhysicalMemory=%x", limitMiB<<20),
		fmt.Sprintf("DOTNET_GCHeapHardLimit=%x", limitMiB<<20/4*3),
	}
}

// Size returns the number of members.
func (c *Cluster) Size() int { return len(c.Addresses) / 2 }

// Address returns the host and port at which a member serves clients.
func (c *Cluster) Address(i int) string { return c.Addresses[2*i] }

// URL returns the client URL of a member.
func (c *Cluster) URL(i int) string {
	if c.Certs != "" {
		return "https://" + c.Address(i)
	}
	return "http://" + c.Address(i)
}

// LogFile returns the path of a member's log.
func (c *Cluster) LogFile(i int) string { return fmt.Sprintf("%sm%d.log", c.LogPrefix, i) }

// Member returns the latest process of a member, or nil if it was never launched.
func (c *Cluster) Member(i int) *Process {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.members[i]
}

// Members returns the latest process of each member that was launched.
func (c *Cluster) Members() (members []*Process) {
	for i := 0; i < c.Size(); i++ {
		if member := c.Member(i); member != nil {
			members = append(members, member)
		}
	}
	return members
}

// Launch starts a member, and does not wait until it serves clients.
func (c *Cluster) Launch(i int) error {
	var peers []string
	for k := 0; k < c.Size(); k++ {
		peers = append(peers, fmt.Sprintf("m%d=http://%s", k, c.Addresses[2*k+1]))
	}
	name, peerURL, _ := strings.Cut(peers[i], "=")
	cmd := exec.Command(c.Program, "--name="+name, "--data-dir="+filepath.Join(c.Dir, name),
		"--listen-client-urls="+c.URL(i), "--advertise-client-urls="+c.URL(i), "--listen-peer-urls="+peerURL,
		"--initial-advertise-peer-urls="+peerURL, "--initial-cluster="+strings.Join(peers, ","))
	if c.Certs != "" {
		cmd.Args = append(cmd.Args, "--cert-file="+c.Certs+"/server.crt", "--key-file="+c.Certs+"/server.key")
	}
	cmd.Args = append(cmd.Args, c.Flags...)
	for _, variable := range os.Environ() {
		// A member must not join another cluster, or send its traffic to a proxy.
		name, _, _ := strings.Cut(strings.ToUpper(variable), "=")
		if !strings.HasPrefix(name, "ETCD_") && !strings.HasSuffix(name, "_PROXY") {
			cmd.Env = append(cmd.Env, variable)
		}
	}
	cmd.Env = append(cmd.Env, c.Env...)

	member, err := StartLogged(cmd, c.LimitMiB, c.LogFile(i))
	if err != nil {
		return err
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.members[i] = member
	return nil
}

// LaunchAll starts all members.
func (c *Cluster) LaunchAll() error {
	for i := 0; i < c.Size(); i++ {
		if err := c.Launch(i); err != nil {
			return err
		}
	}
	return nil
}

// Kill ends all members.
func (c *Cluster) Kill() {
	for _, member := range c.Members() {
		member.Kill()
	}
}
