package cluster

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

const helperLimitMiB = 2048

// Neither proxy repeats a request itself. Both allow more streams on a connection than a crowd has watches, which
// would otherwise never open.
const haproxyConfig = `global
  nbthread 1
  maxconn 7000
  tune.h2.max-concurrent-streams 4000
defaults
  mode http
  retries 0
  timeout connect 30s
  timeout client 1h
  timeout server 1h
listen etcd
  bind %s proto h2
  server etcd %s proto h2
`

const nginxConfig = `daemon off;
master_process off;
pid nginx.pid;
events { worker_connections 16000; }
http {
  access_log off;
  client_body_temp_path .;
  proxy_temp_path .;
  fastcgi_temp_path .;
  uwsgi_temp_path .;
  scgi_temp_path .;
  client_max_body_size 0;
  client_body_timeout 1h;
  keepalive_requests 1000000;
  http2_max_concurrent_streams 4000;
  server {
    listen %s http2 backlog=4096;
    location / { grpc_pass %s; grpc_next_upstream off; grpc_read_timeout 1h; grpc_send_timeout 1h; }
  }
}
`

// StartHAProxy forwards HTTP/2 from an address to the first member.
func (c *Cluster) StartHAProxy(address string) (*Process, error) {
	return c.startProxy(address, haproxyConfig, "haproxy", "-db", "-f")
}

// StartNginx forwards gRPC from an address to the first member.
func (c *Cluster) StartNginx(address string) (*Process, error) {
	return c.startProxy(address, nginxConfig, "nginx", "-e", "stderr", "-p", c.Dir, "-c")
}

func (c *Cluster) startProxy(address, config, program string, arguments ...string) (*Process, error) {
	file, log := filepath.Join(c.Dir, program+".conf"), c.LogPrefix+program+".log"
	if err := os.WriteFile(file, []byte(fmt.Sprintf(config, address, c.Address(0))), 0o600); err != nil {
		return nil, err
	}
	if _, err := exec.LookPath(program); err != nil {
		program = "/usr/sbin/" + program // This directory is only in root's PATH.
	}
	proxy, err := StartLogged(exec.Command(program, append(arguments, file)...), helperLimitMiB, log)
	if err != nil {
		return nil, err
	}
	return proxy, awaitHelper(proxy, log, func() bool {
		connection, err := net.Dial("tcp", address)
		return err == nil && connection.Close() == nil
	})
}

// awaitHelper waits until a helper program works. Otherwise, it kills the program and returns its output as an error.
func awaitHelper(helper *Process, log string, works func() bool) error {
	for end := time.Now().Add(30 * time.Second); helper.Alive() && time.Now().Before(end); {
		if works() {
			return nil
		}
		time.Sleep(20 * time.Millisecond)
	}
	helper.Kill()
	output, _ := os.ReadFile(log)
	return fmt.Errorf("%s did not start: %s", helper.cmd.Path, output)
}
