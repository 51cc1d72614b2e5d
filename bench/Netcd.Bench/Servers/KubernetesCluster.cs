using System.Net.Security;
using Netcd.Processes;

namespace Netcd.Bench.Servers;

/// <summary>A cluster that uses mutual TLS on all ports, as one that stores a Kubernetes cluster does.</summary>
internal sealed class KubernetesCluster : IAsyncDisposable
{
    private readonly TestCertificate _certificate;
    private readonly List<string> _extraFlags;

    private KubernetesCluster(ProcessCluster processes, TestCertificate certificate, List<string> extraFlags) =>
        (Processes, _certificate, _extraFlags) = (processes, certificate, extraFlags);

    public ProcessCluster Processes { get; }

    /// <summary>The CPU time and memory of all members.</summary>
    public ProcessCost Cost => new([.. Processes.Members.Select(static member => member.Process.ProcessId)]);

    public static async Task<KubernetesCluster> StartAsync(string program, int members, params string[] flags)
    {
        var certificate = new TestCertificate();
        List<string> extraFlags = [];
        try
        {
            ProcessCluster processes = await ProcessCluster.StartAsync(new ClusterOptions
            {
                Kinds = [.. Enumerable.Repeat(new Toolset(program, program, "", null), members)],
                Host = TestCertificate.Host,
                HasPeerTls = true,
                ClientTls = certificate.ClientOptions,
                Arguments = _ => ["--quota-backend-bytes=8589934592", .. certificate.Flags, .. flags, .. extraFlags],
            });
            return new KubernetesCluster(processes, certificate, extraFlags);
        }
        catch
        {
            certificate.Dispose();
            throw;
        }
    }

    public SslClientAuthenticationOptions ClientOptions() => _certificate.ClientOptions();

    /// <summary>Restarts a member with additional flags, which apply only to this start.</summary>
    public async Task RestartAsync(ClusterMember member, params string[] flags)
    {
        await member.Process.TerminateAsync();
        _extraFlags.AddRange(flags);
        await member.RestartAsync();
        _extraFlags.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await Processes.DisposeAsync();
        _certificate.Dispose();
    }
}
