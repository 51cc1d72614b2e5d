using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Netcd.Processes;
using Netcd.Server.Tests.Tls;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

public sealed class CertificateUseTests : IDisposable
{
    private readonly TestAuthority _authority = new();

    public void Dispose() => _authority.Dispose();

    [LinuxFact]
    public async Task A_JSON_client_whose_certificate_has_a_name_logs_in_but_never_acts_as_that_name()
    {
        using X509Certificate2 root = _authority.Issue("root", "root", IPAddress.Loopback);
        await using EtcdProcess server = await EtcdProcess.StartAsync(
            NetcdServer.Path, new() { HasClientTls = true, Arguments = [.. Tls("", "root"), "--bcrypt-cost=4"] });
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.ClientCertificates = [root];
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => root.Equals(shown);
        using var http = new HttpClient(handler);
        await PostAsync("auth/user/add", """{"name":"root","password":"pw"}""");
        await PostAsync("auth/user/grant", """{"user":"root","role":"root"}""");
        await PostAsync("auth/enable", "{}");

        Assert.Contains("CommonName", await PostAsync("kv/range", """{"key":"YQ=="}""", HttpStatusCode.BadRequest));
        string login = await PostAsync("auth/authenticate", """{"name":"root","password":"pw"}""");
        http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", $"{JsonNode.Parse(login)!["token"]}");
        await PostAsync("kv/range", """{"key":"YQ=="}""");
        http.DefaultRequestHeaders.Authorization = new("wrong.1");
        await PostAsync("kv/range", """{"key":"YQ=="}""", HttpStatusCode.Unauthorized);

        async Task<string> PostAsync(string call, string body, HttpStatusCode status = HttpStatusCode.OK)
        {
            using var content = new StringContent(body);
            using HttpResponseMessage response = await http.PostAsync($"{server.ClientUrl}/v3/{call}", content);
            Assert.Equal(status, response.StatusCode);
            return await response.Content.ReadAsStringAsync();
        }
    }

    [ExtendedFact]
    public async Task Doctor_names_a_renewed_peer_certificate_that_is_refused_while_the_old_connections_last()
    {
        _authority.Issue("peer", address: IPAddress.Loopback, validToDays: 90).Dispose();
        int[] ports = FreePorts.Take(4);
        EtcdProcess[] members = await Task.WhenAll(Enumerable.Range(0, 2).Select(i => EtcdProcess.StartAsync(
            NetcdServer.Path,
            new()
            {
                Name = $"m{i}",
                Ports = (ports[i], ports[i + 2]),
                HasPeerTls = true,
                InitialCluster = $"m0=https://127.0.0.1:{ports[2]},m1=https://127.0.0.1:{ports[3]}",
                Arguments = Tls("peer-", "peer"),
            })));
        await using EtcdProcess first = members[0], second = members[1];

        _authority.Issue("peer", address: IPAddress.Loopback, validToDays: 90, forClients: false).Dispose();
        await Soon.Async(second.Log.LineAsync("x509: certificate"));

        ToolRun doctor = await new ToolRun().RunAsync("etcdctl", $"--endpoints={first.ClientUrl}", "doctor");
        Assert.Matches("(?s)^Degraded. TLS connections .*x509: certificate", doctor.Output);
    }

    private string[] Tls(string prefix, string name) =>
    [
        $"--{prefix}cert-file={_authority.CertFile(name)}", $"--{prefix}key-file={_authority.KeyFile(name)}",
        $"--{prefix}trusted-ca-file={_authority.CaFile}", $"--{prefix}client-cert-auth",
    ];
}
