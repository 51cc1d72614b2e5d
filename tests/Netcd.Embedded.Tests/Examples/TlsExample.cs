using System.Net;
using Netcd.Client;
using Netcd.Server.Tests.Tls;
using Netcd.TestSupport;

namespace Netcd.Embedded.Tests.Examples;

public sealed class TlsExample
{
    [Fact]
    public async Task A_member_with_TLS_serves_its_own_process_without_a_certificate()
    {
        using var ca = new TestAuthority();
        using var folder = new TempFolder();
        ca.Issue("server", address: IPAddress.Loopback);
        (string data, string caFile) = (folder.Path, ca.CaFile);
        (string cert, string key) = (ca.CertFile("server"), ca.KeyFile("server"));
        await using EmbeddedEtcd server = await EmbeddedEtcd.StartAsync(new EmbeddedEtcdOptions
        {
            DataDirectory = data,
            ClientUrl = "https://127.0.0.1:0",
            Configure = options => options with
            {
                Tls = options.Tls with
                {
                    Client = new() { CertFile = cert, KeyFile = key, TrustedCaFile = caFile, ClientCertAuth = true },
                },
            },
        });

        Assert.StartsWith("https://", server.ClientUrl);
        await using EtcdClient local = server.CreateClient(new() { RequestTimeout = null });
        Assert.Null(await local.GetAsync("k"));
    }
}
