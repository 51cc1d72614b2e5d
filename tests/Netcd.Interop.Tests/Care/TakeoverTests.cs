using System.Diagnostics;
using System.Net;
using System.Net.Security;
using Netcd.Client;
using Netcd.Server.Tests.Tls;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

/// <summary>A takeover with real processes, TLS and users. Upstream's etcdctl stands for etcd's Go client.</summary>
public sealed class TakeoverTests
{
    private const string Host = "127.0.0.1";

    [ExtendedFact]
    public async Task Watch_and_lease_continue_after_the_site_of_the_leader_is_lost()
    {
        using var authority = new TestAuthority();
        authority.Issue("server", address: IPAddress.Parse(Host));
        authority.Issue("root", "root");
        var tls = new EtcdTlsOptions
        {
            CaFile = authority.CaFile,
            CertFile = authority.CertFile("root"),
            KeyFile = authority.KeyFile("root"),
        };
        string[] flags =
        [
            $"--cert-file={authority.CertFile("server")}", $"--key-file={authority.KeyFile("server")}",
            $"--trusted-ca-file={authority.CaFile}", "--client-cert-auth", "--peer-auto-tls",
        ];
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = [.. Enumerable.Repeat(NetcdServer.Tools, 4)],
            Host = Host,
            HasPeerTls = true,
            ClientTls = () => ForRpc(tls),
            Arguments = _ => flags,
        });
        ClusterMember leader = await cluster.LeaderAsync();
        ClusterMember[] ordered = [.. cluster.Members.OrderBy(member => member == leader)];
        (ClusterMember[] survivors, ClusterMember[] lost) = (ordered[..2], ordered[2..]);
        await Task.WhenAll(lost.Select(static member => member.StatusAsync()));
        string[] urls = [.. ordered.Select(static member => member.Process.ClientUrl)];
        string[] access =
        [
            $"--endpoints={string.Join(',', urls)}", $"--cacert={tls.CaFile}", $"--cert={tls.CertFile}",
            $"--key={tls.KeyFile}",
        ];
        var ctl = new Ctl(RealEtcd.V35.Etcdctl, null);
        Assert.Equal(0, ctl.Run([.. access, "user", "add", "root", "--no-password"]).ExitCode);
        Assert.Equal(0, ctl.Run([.. access, "auth", "enable"]).ExitCode);

        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = urls, Tls = tls });
        string lease = ctl.Run([.. access, "lease", "grant", "600"]).StdoutText.Split(' ')[1];
        Assert.Equal(0, ctl.Run([.. access, "put", "k", "0", $"--lease={lease}"]).ExitCode);
        using Process watch = Process.Start(
            new ProcessStartInfo(RealEtcd.V35.Etcdctl, [.. access, "watch", "k", "--prefix", "--rev=1"])
            {
                RedirectStandardOutput = true,
            })!;
        try
        {
            Assert.Equal("PUT k 0", await NextEventAsync(watch));
            await survivors[0].Process.KillAsync();
            long before = (await client.Kv.PutAsync("k1", "1")).Header.Revision;
            await Task.WhenAll(lost.Select(static member => member.Process.KillAsync()));

            string[] takeOver = [.. flags, $"--take-over-from={lost[0].Id:x},{lost[1].Id:x}"];
            await Task.WhenAll(survivors.Select(member => member.Process.RestartAsync(arguments: takeOver)));

            Assert.Equal(before + 1, (await client.Kv.PutAsync("k2", "2")).Header.Revision);
            Assert.Equal(0, ctl.Run([.. access, "lease", "revoke", lease]).ExitCode);
            foreach (string expected in (string[])["PUT k1 1", "PUT k2 2", "DELETE k "])
            {
                Assert.Equal(expected, await NextEventAsync(watch));
            }
        }
        finally
        {
            watch.Kill();
        }
    }

    private static async Task<string> NextEventAsync(Process watch)
    {
        Task<string?> Line() => watch.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(1));
        return $"{await Line()} {await Line()} {await Line()}";
    }

    private static SslClientAuthenticationOptions ForRpc(EtcdTlsOptions tls)
    {
        SslClientAuthenticationOptions settings = tls.ToHttp(Host);
        settings.ApplicationProtocols = [SslApplicationProtocol.Http2];
        return settings;
    }
}
