using Google.Protobuf;
using Netcd.Client;
using Netcd.Interop.Tests.Cluster;
using Netcd.Interop.Tests.Support;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

/// <summary>A byte of a value changes in the database of a running process.</summary>
public sealed class DamageRepairTests
{
    [ExtendedTheory]
    [InlineData("subject")]
    [InlineData("3.5")]
    public async Task A_damaged_leader_repairs_itself_in_the_same_process(string others)
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = Subject.Kinds($"subject {others} {others}"),
            Arguments = static kind => kind == Subject.Kind ? ["--scrub-interval=200ms"] : ["--snapshot-count=1000"],
        });
        await cluster.RunAsync(async () =>
        {
            ClusterMember damaged = cluster.Members[0];
            await cluster.MoveLeaderAsync(damaged);
            ulong id = (await damaged.StatusAsync()).Header.MemberId;
            await WriteAndDamageAsync(damaged.Process);

            await damaged.Process.Log.LineAsync("replaced the damaged database").WaitAsync(ProcessCluster.Patience);
            await cluster.HealthyAsync();

            var request = new RangeRequest { Key = ByteString.CopyFromUtf8("balance") };
            RangeResponse answer = await damaged.CallAsync("KV/Range", request, RangeResponse.Parser);
            Assert.Equal((id, "amount=1"), (answer.Header.MemberId, answer.Kvs[0].Value.ToStringUtf8()));
            Assert.Equal(1, damaged.Process.Runs);
            await cluster.EqualAsync();
            Assert.Matches(
                "has repaired damaged data.*repaired its database.*began to repair",
                damaged.Process.Ctl(NetcdServer.Tools, "doctor", "-w", "json").StdoutText);
        });
    }

    [ExtendedFact]
    public async Task A_write_that_needs_a_damaged_page_is_refused_so_that_the_Go_client_repeats_it()
    {
        // With both members damaged, neither can repair itself.
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(
            new ClusterOptions { Kinds = Subject.Kinds("subject subject") });
        EtcdProcess member = cluster.Members[0].Process;
        await WriteAndDamageAsync(member, cluster.Members[1].Process);
        Array.ForEach([.. cluster.Members], static each => each.Process.Ctl(NetcdServer.Tools, "endpoint", "hashkv"));

        CommandResult refused = member.Ctl(RealEtcd.V35, "put", "balance", "amount=2", "--command-timeout=20s");

        Assert.Contains("Error: rpc error: code = Unavailable desc = there is no connection", refused.StderrText);
        Assert.Equal(0, member.Ctl(RealEtcd.V35, "get", "k30").ExitCode);
    }

    [ExtendedFact]
    public async Task A_single_member_reports_damage_everywhere()
    {
        await using EtcdProcess member =
            await EtcdProcess.StartAsync(NetcdServer.Path, new() { Arguments = ["--scrub-interval=200ms"] });
        await WriteAndDamageAsync(member);

        string report = await member.Log.LineAsync("affected-keys").WaitAsync(ProcessCluster.Patience);

        Assert.Contains("balance", report);
        Assert.Contains("corrupt cluster", member.Ctl(NetcdServer.Tools, "get", "balance").StderrText);
        Assert.Contains("corrupt cluster", member.Ctl(NetcdServer.Tools, "watch", "balance", "--rev=1").StderrText);
        Assert.Equal(0, member.Ctl(NetcdServer.Tools, "get", "k30").ExitCode);
        Assert.Contains("is damaged", member.Ctl(NetcdServer.Tools, "doctor").StdoutText);
        using var folder = new TempFolder();
        Assert.NotEqual(0, member.Ctl(NetcdServer.Tools, "snapshot", "save", folder["copy"]).ExitCode);
        Assert.False(File.Exists(folder["copy"]));
        using var http = new HttpClient();
        Assert.False((await http.GetAsync(member.ClientUrl + "/health")).IsSuccessStatusCode);
        Assert.True((await http.GetAsync(member.ClientUrl + "/livez")).IsSuccessStatusCode);
        await member.TerminateAsync();
        CommandResult verified = OwnUtl.Run("verify", "--data-dir", member.DataDirectory);
        Assert.Contains("does not match its checksum", verified.StdoutText);
    }

    private static async Task WriteAndDamageAsync(params EtcdProcess[] members)
    {
        await using var client = new EtcdClient(members[0].Endpoint);
        await client.Kv.PutAsync("balance", "amount=1");
        for (int i = 0; i < 40; i++)
        {
            await client.Kv.PutAsync($"k{i}", new string('v', 500));
        }

        await Task.WhenAll(members.Select(DamageAsync));
    }

    private static async Task DamageAsync(EtcdProcess member)
    {
        await using var client = new EtcdClient(member.Endpoint);
        await client.Kv.GetAsync("k0");

        // Defragmentation commits first, so the value is in the file afterward.
        await client.Maintenance.DefragmentAsync();

        // The file classes of .NET would try to take the lock that the member holds.
        using IDiskFile file = new LocalDisk().Open(member.DataDirectory + "/member/snap/db", OpenMode.ReadWrite);
        byte[] content = new byte[1 << 20];
        file.Read(content, 0);
        for (int at = 0; content.AsSpan(at).IndexOf("amount=1"u8) is >= 0 and var next; at += next + 1)
        {
            file.Write("9"u8, at + next + 7);
        }
    }
}
