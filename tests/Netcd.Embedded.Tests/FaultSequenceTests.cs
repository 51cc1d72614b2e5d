using Microsoft.Extensions.Time.Testing;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Server.Hosting;
using Netcd.Testing;

namespace Netcd.Embedded.Tests;

/// <summary>The fault operations of an in-memory cluster work in any order, with no pauses between them.</summary>
public sealed class FaultSequenceTests
{
    private static readonly EtcdClientOptions Patient = new() { RequestTimeout = TimeSpan.FromMinutes(1) };

    /// <summary>Set <c>NETCD_FAULT_SEEDS</c> to run more sequences.</summary>
    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, int.Parse(Environment.GetEnvironmentVariable("NETCD_FAULT_SEEDS") ?? "6"))];

    [Fact]
    public async Task Every_member_can_lose_its_disk_repeatedly()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(3);
        await using EtcdClient client = etcd.CreateClient(Patient);
        for (int i = 0; i < 9; i++)
        {
            etcd.Members[i % 3].LoseDisk();
            await etcd.Members[i % 3].RestartAsync();
            await client.PutAsync($"k{i}", "v");
        }

        Assert.Equal(9, (await client.Kv.GetAsync(KeyRange.All)).Count);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Random_faults_lose_no_acknowledged_write(int seed)
    {
        var random = new Random(seed);
        await using var etcd = await InMemoryEtcd.StartAsync(seed % 4 == 0 ? 5 : 3);
        HashSet<InMemoryMember> down = [], diskless = [];
        List<string> steps = [];
        int written = 0;
        try
        {
            await RunAsync().WaitAsync(TimeSpan.FromMinutes(2));
        }
        catch (Exception e)
        {
            Assert.Fail($"After {string.Join(", ", steps)}: {e}");
        }

        InMemoryMember[] Connected() => [.. etcd.Members.Except(down).Where(static member => !member.IsIsolated)];

        bool HasQuorum() => Connected().Length > etcd.Members.Count / 2;

        async Task RunAsync()
        {
            for (int step = 0; step < 40; step++)
            {
                string[] faults = ["kill", "stop", "lose", "isolate", "rejoin", "rejoin", "restart", "restart", "put"];
                await ApplyAsync(faults[random.Next(faults.Length)], etcd.Members[random.Next(etcd.Members.Count)]);
            }

            foreach (InMemoryMember member in etcd.Members.OrderBy(diskless.Contains))
            {
                await ApplyAsync("rejoin", member);
                await ApplyAsync("restart", member);
            }

            await ApplyAsync("put", etcd.Members[0]);
            foreach (InMemoryMember member in etcd.Members)
            {
                await using EtcdClient client = member.CreateClient(Patient);
                Assert.Equal(written, (await client.Kv.GetAsync(KeyRange.All)).Count);
            }
        }

        async Task ApplyAsync(string fault, InMemoryMember member)
        {
            steps.Add($"{fault} {member.Name}");
            switch (fault)
            {
                case "kill" or "stop":
                    await (fault == "kill" ? member.KillAsync() : member.StopAsync());
                    down.Add(member);
                    break;
                case "lose" when diskless.Count < etcd.Members.Count / 2:
                    member.LoseDisk();
                    down.Add(member);
                    diskless.Add(member);
                    break;
                case "isolate":
                    member.Isolate();
                    break;
                case "rejoin":
                    member.Rejoin();
                    break;
                case "restart" when diskless.Contains(member) && (member.IsIsolated || !HasQuorum()):
                    await Assert.ThrowsAsync<MemberStartException>(() => member.RestartAsync());
                    break;
                case "restart":
                    await member.RestartAsync();
                    down.Remove(member);
                    diskless.Remove(member);
                    break;
                case "put" when HasQuorum():
                    await using (EtcdClient client = Connected()[0].CreateClient(Patient))
                    {
                        // A read is retried until the election after an isolation is over, and a write is not.
                        Assert.Equal(written, (await client.Kv.GetAsync(KeyRange.All)).Count);
                        await client.PutAsync($"k{written++}", "v");
                    }

                    break;
                default:
                    steps.RemoveAt(steps.Count - 1);
                    break;
            }
        }
    }

    [Fact]
    public async Task A_client_of_an_open_port_reconnects_after_a_restart()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true });
        string url = etcd.Members[0].Url!;
        await using var client = new EtcdClient(Patient with { Endpoints = [url] });
        await client.PutAsync("k", "v");

        await etcd.Members[0].KillAsync();
        await etcd.Members[0].RestartAsync();

        Assert.Equal(url, etcd.Members[0].Url);
        Assert.Equal("v", (await client.GetAsync("k"))?.Value);
    }

    [Fact]
    public async Task Waiting_for_expiry_removes_exactly_the_expired_keys_and_needs_a_quorum()
    {
        var clock = new FakeTimeProvider();
        await using var etcd = await InMemoryEtcd.StartAsync(3, clock, new() { RootPassword = "secret" });
        await using EtcdClient client = etcd.Members[2].CreateClient(Patient);

        // The deadlines then fall between the leader's periodic checks.
        clock.Advance(TimeSpan.FromMilliseconds(200));
        foreach (int ttl in (int[])[10, 11])
        {
            await client.PutAsync($"{ttl}", "v", new PutOptions { LeaseId = (await client.Leases.GrantAsync(ttl)).ID });
        }

        // A TTL begins when the leader applies the grant, which can be after a follower has responded.
        await using EtcdClient atLeader = etcd.Leader!.CreateClient(Patient);
        await atLeader.GetAsync("11");

        foreach ((int milliseconds, int left) in ((int, int)[])[(9_900, 2), (100, 1), (5_000, 0)])
        {
            clock.Advance(TimeSpan.FromMilliseconds(milliseconds));
            await etcd.WaitForExpiryAsync();
            Assert.Equal(left, (await client.Kv.GetAsync(KeyRange.All)).Count);
        }

        await etcd.Members[1].KillAsync();
        await etcd.Members[2].KillAsync();
        await Assert.ThrowsAsync<InvalidOperationException>(() => etcd.WaitForExpiryAsync());
    }
}
