using System.Text.RegularExpressions;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

public sealed partial class AuditTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [ExtendedFact]
    public async Task Who_did_what_is_kept_and_no_secret()
    {
        await using EtcdProcess server = await StartAsync("--bcrypt-cost=4", "--audit-log-skip-prefixes=noisy/", "--audit-log-skip-users=app");
        string[] commands =
        [
            "user add root:secret", "user add app:secret", "auth enable", "--user=root:secret put a\"\n\e secret", "--user=root:secret put noisy/1 secret",
            "--user=root:secret get unlogged", "--user=root:secret del noisy/2 z", "--user=app:secret get b", "--user=app:secret2 get b",
            "--user=app:secret watch w",
        ];
        Array.ForEach(commands, command => OwnCtl.RunHere(command.Split(' '), null, server.Endpoint, "3"));

        string log = await LogAsync(server);
        Assert.Contains("""{"user":null,"request":"UserAdd","name":"app",""", log);
        Assert.Contains("""{"user":"root","request":"Put","keys":[{"op":"put","key":"a\"\n\u001B"}],"revision":2,"outcome":"OK"}""", log);
        Assert.Contains("""{"op":"delete","key":"noisy/2","range_end":"z"}],"deleted":0,""", log);
        Assert.Contains("""{"user":"app","request":"Range","keys":[{"op":"get","key":"b"}],"outcome":"PermissionDenied",""", log);
        Assert.Contains("""{"user":null,"request":"Authenticate","name":"app","outcome":"InvalidArgument",""", log);
        Assert.Contains("""[{"op":"watch","key":"w"}],"outcome":"PermissionDenied",""", log);
        Assert.DoesNotMatch("secret|unlogged|noisy/1", log);
    }

    [ExtendedFact]
    public async Task Transactions_watches_and_requests_over_HTTP_are_kept_with_their_addresses()
    {
        await using EtcdProcess server = await StartAsync("--audit-log-requests=Reads,writes", "--audit-log-values", "--enable-v2");
        using var http = new HttpClient { BaseAddress = new Uri(server.ClientUrl) };
        await http.PostAsync("/v3/kv/put", new StringContent("""{"key":"/w==","value":"dg=="}"""));
        await http.PutAsync("/v2/keys/old?value=1", null);
        await using (var client = new EtcdClient(server.Endpoint))
        {
            await client.Kv.Txn().Then(Operation.Put("then", "1")).Else(Operation.Put("else", "2")).CommitAsync();
            await (await client.WatchAsync("w")).DisposeAsync();
        }

        string log = await LogAsync(server);
        Assert.Contains("""{"user":null,"request":"Put","keys":[{"op":"put","key_base64":"/w==","value":"v"}],""", log);
        Assert.Contains("""{"user":null,"request":"PUT /v2/keys/old","outcome":"201"}""", log);
        Assert.Contains("""[{"op":"put","key":"then","value":"1"}],"succeeded":true,"revision":3,""", log);
        Assert.Contains("""[{"op":"watch","key":"w"}],"outcome":"Requested"}""", log);
    }

    [ExtendedFact]
    public async Task Rotation_loses_no_line()
    {
        await using EtcdProcess server = await StartAsync("--audit-log-values", "--audit-log-maxsize=1", "--audit-log-maxbackup=0");
        await using var client = new EtcdClient(server.Endpoint);
        await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => client.Kv.PutAsync("k", new string('x', 600_000))));
        await server.TerminateAsync();
        Assert.Equal(Enumerable.Repeat(1, 12), Directory.GetFiles(_folder.Path).Select(static file => File.ReadLines(file).Count()));
    }

    [GeneratedRegex("""("time":"20[^"]*Z"|"address":"127\.0\.0\.1:\d+"),""")]
    private static partial Regex TimeAndAddress();

    private Task<EtcdProcess> StartAsync(params string[] flags) => EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { Arguments = ["--audit-log-path", _folder["audit.log"], .. flags] });

    private async Task<string> LogAsync(EtcdProcess server)
    {
        await server.TerminateAsync();
        return TimeAndAddress().Replace(await File.ReadAllTextAsync(_folder["audit.log"]), "");
    }
}
