package trial

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"../cluster"
	"../load"
	"../plan"
)

func (t *trial) launch() error {
	size := t.Cluster.Members()
	addresses, err := cluster.FreeAddresses(2*size + 2)
	if err != nil {
		return err
	}
	options := cluster.Options{
		Program: t.Program, Dir: t.Dir, LogPrefix: t.LogPrefix, Addresses: addresses[:2*size],
		LimitMiB: clusterLimitMiB / size, Flags: []string{"--bcrypt-cost=4"},
	}
	if t.UsesV2() {
		options.Flags = append(options.Flags, "--enable-v2")
	}
	if quota := t.Cluster.QuotaMiB; quota > 0 {
		options.Flags = append(options.Flags, fmt.Sprint("--quota-backend-bytes=", quota<<20))
	}
	if t.Cluster.MemoryMiB > 0 {
		options.Env = cluster.ContainerEnv(t.Cluster.MemoryMiB)
	}
	if count := t.Cluster.Processors; count > 0 {
		options.Env = append(options.Env,
			fmt.Sprint("DOTNET_PROCESSOR_COUNT=", count), fmt.Sprint("GOMAXPROCS=", count))
	}
	if t.Cluster.Path == plan.TLS {
		options.Certs = t.Dir + "/certs"
		host, _, _ := net.SplitHostPort(addresses[0])
		if err := cluster.MakeCerts(options.Certs, host); err != nil {
			return err
		}
		if t.tls, err = cluster.ClientTLS(options.Certs); err != nil {
			return err
		}
	}

	t.members = cluster.New(options)
	t.http = &http.Client{Transport: &http.Transport{TLSClientConfig: t.tls, MaxIdleConnsPerHost: fillWorkers}}
	t.job = load.Job{
		Data: t.Data, GRPCURL: t.members.URL(0), HTTPURL: t.members.URL(0), UnusedURL: "http://" + addresses[2*size],
		Certs: options.Certs, Auth: t.Cluster.Auth,
	}
	if t.Cluster.Path == plan.HAProxy || t.Cluster.Path == plan.Nginx {
		t.job.GRPCURL = "http://" + addresses[2*size+1]
	}
	for i := 0; i < size; i++ {
		os.Remove(t.members.LogFile(i)) // The errors in a log that was kept would count against this run.
	}
	return t.members.LaunchAll()
}

// awaitMembers waits until every member serves reads, and finds out which server it is.
func (t *trial) awaitMembers() error {
	if err := t.connectAdmins(""); err != nil {
		return err
	}
	for i := range t.admins {
		if err := t.awaitMember(i, time.Minute); err != nil {
			return fmt.Errorf("member %d did not start (%w): %s", i, err, t.logTail(i))
		}
	}
	metrics, err := t.metrics(0)
	t.outcome.IsNetcd = strings.Contains(metrics, "\nnetcd_")

	// etcd does not adapt to a memory limit. It keeps the high one, so that it can show what clients may expect.
	if t.outcome.IsNetcd && t.Cluster.MemoryMiB > 0 {
		t.members.LimitMiB = t.Cluster.MemoryMiB
		for _, member := range t.members.Members() {
			member.SetLimit(t.Cluster.MemoryMiB)
		}
	}
	return err
}

func (t *trial) awaitMember(i int, timeout time.Duration) error {
	return t.retry(timeout, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		_, err := t.admins[i].Get(ctx, "/ready")
		return err
	})
}

// connectAdmins replaces the clients through which the trial itself uses the members.
func (t *trial) connectAdmins(user string) error {
	for _, admin := range t.admins {
		admin.Close()
	}
	t.admins = nil
	const delay = 50 * time.Millisecond
	reconnectQuickly := grpc.WithConnectParams(grpc.ConnectParams{
		Backoff: backoff.Config{BaseDelay: delay, MaxDelay: delay, Multiplier: 1}, MinConnectTimeout: time.Minute,
	})
	for i := 0; i < t.members.Size(); i++ {
		admin, err := load.Dial(t.ctx, t.members.URL(i), t.tls, user, reconnectQuickly)
		if err != nil {
			return err
		}
		t.admins = append(t.admins, admin)
	}
	return nil
}

// startProxy returns nil if the workload has no proxy.
func (t *trial) startProxy() (*cluster.Process, error) {
	address := strings.TrimPrefix(t.job.GRPCURL, "http://")
	switch t.Cluster.Path {
	case plan.HAProxy:
		return t.members.StartHAProxy(address)
	case plan.Nginx:
		return t.members.StartNginx(address)
	}
	return nil, nil
}
