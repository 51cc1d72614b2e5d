using Netcd.Client;
using Netcd.Client.Concurrency;
using Netcd.Client.Kv;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

[Collection(nameof(SharedServer))]
public sealed class LockCostTests(SharedServer server)
{
    [LinuxTheory]
    [InlineData(1, 2)]
    [InlineData(1_790_000_000_000, 1)]
    [InlineData(1_800_000_000_000, 2)]
    public async Task Numbered_keys_cost_few_lookups_and_do_not_hide_a_detached_holder(long first, int writes)
    {
        string name = $"numbered{first}";
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [server.Process.ClientUrl], RequestTimeout = TimeSpan.FromMinutes(1) });
        foreach (int[] batch in Enumerable.Range(0, 400 * writes).Chunk(100))
        {
            await client.Kv.TxnAsync(
                new TxnRequest { Success = { batch.Select(i => Operation.Put($"{name}/{first + (i % 400)}", "")) } });
        }

        int before = await CountLookupsAsync();
        await using HeldLock held = await client.Locks.AcquireAsync(name, ttl: 3600);

        Assert.InRange(await CountLookupsAsync() - before, 0, 40);
        await client.PutAsync(held.Key, "detached");
        await client.Kv.TxnAsync(new TxnRequest
        {
            Success = { Enumerable.Range(400, 100).Select(i => Operation.Put($"{name}/{first + i}", "")) },
        });
        Assert.Null(await client.TryLockAsync(name));
    }

    private async Task<int> CountLookupsAsync()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return (await http.GetStringAsync($"{server.Process.ClientUrl}/metrics")).Split('\n')
            .Where(static line => line.StartsWith("grpc_server_started_total", StringComparison.Ordinal)
                && line.Contains("LeaseTimeToLive", StringComparison.Ordinal))
            .Sum(static line => int.Parse(line.Split(' ')[^1], System.Globalization.CultureInfo.InvariantCulture));
    }
}
