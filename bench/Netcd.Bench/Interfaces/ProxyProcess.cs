using System.Diagnostics;
using System.Net;
using Netcd.Processes;

namespace Netcd.Bench.Interfaces;

/// <summary>A process of <c>etcd grpc-proxy</c> or <c>etcd gateway</c> in front of one member.</summary>
internal sealed class ProxyProcess : IDisposable
{
    public const string Grpc = "grpc-proxy";
    public const string Gateway = "gateway";

    private readonly Process _process;

    public ProxyProcess(ClusterMember member, string kind, string directory)
    {
        string[] arguments = [kind, "start", $"--endpoints={member.Process.Endpoint}", $"--listen-addr={EndPoint}"];
        _process = Process.Start(new ProcessStartInfo(
            member.Kind.Etcd, kind == Grpc ? [.. arguments, $"--data-dir={directory}"] : arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public IPEndPoint EndPoint { get; } = new(IPAddress.Loopback, FreePorts.Take(1)[0]);

    public int Id => _process.Id;

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
