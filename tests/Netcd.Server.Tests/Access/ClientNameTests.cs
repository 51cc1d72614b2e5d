using Netcd.Client;
using Netcd.Core.Membership;
using Netcd.Diagnosis.Sharing;
using Netcd.Server.Tests.Support;
using Netcd.Server.Tests.Tls;
using Netcd.TestSupport;
using static Netcd.Server.Tests.Access.AccessSetup;

namespace Netcd.Server.Tests.Access;

/// <summary>Only root learns who the clients are.</summary>
public sealed class ClientNameTests
{
    [Fact]
    public async Task The_metrics_name_neither_accepted_nor_rejected_clients()
    {
        using TestAuthority authority = new(), next = new("next"), unknown = new("unknown");
        File.AppendAllText(authority.CaFile, "\n" + File.ReadAllText(next.CaFile));
        authority.Issue("payroll", "payroll").Dispose();
        unknown.Issue("laptop", "laptop").Dispose();
        await using RunningServer server = await RunningServer.StartAsync(
            EtcdRelease.Newest, options => options.WithCertificates(authority).WithRoot());
        using HttpClient accepted = HttpOf(ClientTls(authority, "payroll"));
        using HttpClient rejected = HttpOf(ClientTls(unknown, "laptop") with { CaFile = authority.CaFile });

        string page = await Soon.Async(UntilLockedOutAsync());

        Assert.Contains("\nnetcd_ca_last_use_timestamp_seconds{", page);
        Assert.DoesNotMatch("payroll|laptop|address=", page);
        await using EtcdClient root = Connect(server.Endpoint(), "root", ClientTls(authority, "payroll"));
        Assert.Matches("laptop.*127.0.0.1.*payroll", (await root.LoadAsync()).ToString());

        static HttpClient HttpOf(EtcdTlsOptions tls) =>
            new(new SocketsHttpHandler { UseProxy = false, SslOptions = tls.ToHttp("127.0.0.1") });

        async Task<string> UntilLockedOutAsync()
        {
            string url = $"https://{server.Endpoint()}/metrics";
            while (true)
            {
                await Assert.ThrowsAsync<HttpRequestException>(() => rejected.GetStringAsync(url));
                string text = await accepted.GetStringAsync(url);
                if (text.Split('\n').Any(static line => line.StartsWith("netcd_client_locked_out") && line[^1] == '1'))
                {
                    return text;
                }

                await Task.Delay(250);
            }
        }
    }
}
