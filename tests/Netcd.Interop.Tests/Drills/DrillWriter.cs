using System.Collections.Concurrent;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Interop.Tests.Drills;

/// <summary>An application that keeps writing new keys, and remembers which were acknowledged.</summary>
internal sealed class DrillWriter : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _acknowledged = new();
    private readonly PeriodicTimer _timer = new(TimeSpan.FromMilliseconds(500));
    private readonly SemaphoreSlim _turn = new(1);
    private readonly EtcdClient _client;
    private readonly Task _running;

    public DrillWriter(EtcdClientOptions options)
    {
        _client = new EtcdClient(options with { RequestTimeout = TimeSpan.FromSeconds(3) });
        _running = RunAsync();
    }

    /// <summary>Waits until a new write succeeds, or until one fails.</summary>
    public Task ExpectAsync(bool succeeds) => Poll.UntilAsync(
        succeeds ? "a successful write" : "a failed write",
        DrillCluster.Timeout,
        async () => await TryPutAsync() == succeeds);

    /// <summary>Holds the writes back during some work.</summary>
    public async Task PauseForAsync(Func<Task> work)
    {
        await _turn.WaitAsync();
        try
        {
            await work();
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Returns the acknowledged keys that a member lacks, and its revision.</summary>
    public async Task<(string[] Lost, long Revision)> FindLostAsync(string endpoint)
    {
        string[] expected = [.. _acknowledged];
        await using var member =
            new EtcdClient(_client.Options with { Endpoints = [endpoint], RequestTimeout = DrillCluster.Timeout });
        var all = KeyRange.Prefix("/app/");
        RangeResponse found = await member.Kv.GetAsync(new RangeRequest { Key = all.Start, RangeEnd = all.End });
        return ([.. expected.Except(found.Kvs.Select(static kv => kv.Key.ToStringUtf8()))], found.Header.Revision);
    }

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _running;
        await _client.DisposeAsync();
        _turn.Dispose();
    }

    private async Task RunAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            await PauseForAsync(TryPutAsync);
        }
    }

    private async Task<bool> TryPutAsync()
    {
        try
        {
            string key = $"/app/{Guid.NewGuid()}";
            await _client.Kv.PutAsync(key, "v");
            _acknowledged.Enqueue(key);
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    }
}
