using System.Diagnostics;
using System.Net.Sockets;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Clients;

/// <summary>HAProxy or nginx in front of the members of a cluster.</summary>
internal sealed class LoadBalancer : IAsyncDisposable
{
    private readonly Process _process;
    private readonly TempFolder _folder;

    private LoadBalancer(Process process, TempFolder folder, string endpoint) => (_process, _folder, Endpoint) = (process, folder, endpoint);

    /// <summary>Where clients connect.</summary>
    public string Endpoint { get; }

    /// <summary>Starts one and waits until it accepts connections.</summary>
    /// <param name="front">Which one.</param>
    /// <param name="members">The endpoints of the members.</param>
    public static Task<LoadBalancer> StartAsync(Front front, IReadOnlyList<string> members) => StartAsync(
        front, (port, folder) => front == Front.HAProxy ? ForHAProxy(port, members) : ForNginx(port, members, folder));

    /// <summary>Starts HAProxy with the settings for a port, and waits until it accepts connections.</summary>
    public static Task<LoadBalancer> StartHAProxyAsync(Func<int, string> settings) =>
        StartAsync(Front.HAProxy, (port, _) => settings(port));

    /// <summary>Starts nginx with the content of its http block for a port, and waits until it accepts connections.</summary>
    public static Task<LoadBalancer> StartNginxAsync(Func<int, string> http) =>
        StartAsync(Front.Nginx, (port, folder) => NginxSettings(folder, http(port)));

    private static async Task<LoadBalancer> StartAsync(Front front, Func<int, string, string> configure)
    {
        var folder = new TempFolder();
        int port = FreePorts.Take(1)[0];
        string settings = folder["settings"];
        await File.WriteAllTextAsync(settings, configure(port, folder.Path));
        string[] arguments = front == Front.HAProxy ? ["-db", "-f", settings] : ["-p", folder.Path, "-e", folder["errors"], "-c", settings];
        var balancer = new LoadBalancer(
            Process.Start(new ProcessStartInfo(front == Front.HAProxy ? "/usr/sbin/haproxy" : "/usr/sbin/nginx", arguments) { RedirectStandardError = true, RedirectStandardOutput = true })!,
            folder,
            $"127.0.0.1:{port}");
        balancer._process.BeginErrorReadLine();
        balancer._process.BeginOutputReadLine();
        await Poll.UntilAsync($"{front} accepts connections", ProcessCluster.Patience, async () =>
        {
            try
            {
                using var probe = new TcpClient();
                await probe.ConnectAsync("127.0.0.1", port);
                return true;
            }
            catch (SocketException)
            {
                return !balancer._process.HasExited ? false : throw new IOException($"{front} has ended with {balancer._process.ExitCode}");
            }
        });
        return balancer;
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
        _folder.Dispose();
    }

    private static string ForHAProxy(int port, IReadOnlyList<string> members) => $"""
        global
          maxconn 1000
        defaults
          mode http
          timeout connect 1s
          timeout client 3s
          timeout server 3s
        frontend clients
          bind 127.0.0.1:{port} proto h2
          default_backend members
        backend members
          balance roundrobin
        {string.Join('\n', members.Select(static (m, i) => $"  server m{i} {m} proto h2 check inter 500ms"))}

        """;

    private static string NginxSettings(string folder, string http) => $$"""
        daemon off;
        worker_processes 1;
        pid {{folder}}/pid;
        events { worker_connections 2000; }
        http {
          access_log off;
          client_body_temp_path {{folder}}/body;
          proxy_temp_path {{folder}}/proxy;
          fastcgi_temp_path {{folder}}/fastcgi;
          uwsgi_temp_path {{folder}}/uwsgi;
          scgi_temp_path {{folder}}/scgi;
        {{http}}
        }

        """;

    private static string ForNginx(int port, IReadOnlyList<string> members, string folder) => NginxSettings(folder, $$"""
          upstream members {
        {{string.Join('\n', members.Select(static m => $"    server {m} fail_timeout=1s;"))}}
            keepalive 16;
          }
          server {
            listen 127.0.0.1:{{port}} http2;
            http2_max_concurrent_streams 128;
            client_body_timeout 3s;
            client_max_body_size 0;
            location / {
              grpc_pass grpc://members;
              grpc_connect_timeout 1s;
              grpc_read_timeout 3s;
              grpc_send_timeout 3s;
            }
          }
        """);
}
