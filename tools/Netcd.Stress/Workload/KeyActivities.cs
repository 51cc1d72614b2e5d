using Netcd.Client;
using Netcd.Client.Watch;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Stress.Servers;
using static Netcd.Stress.Workload.Activity;

namespace Netcd.Stress.Workload;

/// <summary>Writes, reads and watches keys.</summary>
internal sealed class KeyActivities(Cluster cluster)
{
    public Func<CancellationToken, Task>[] All =>
    [
        PutAndReadAsync, CompactAsync, BurstAsync, LargeValuesAsync, TransactionAsync, IncrementAsync, WatchAsync,
        WatchProgressAsync, MirrorAsync, AbandonCallsAsync, ConnectAsync,
    ];

    /// <summary>Checks that a write through one client is visible through another.</summary>
    public static async Task PutAndReadAsync(EtcdClient writer, EtcdClient reader, CancellationToken cancellation)
    {
        (string key, string value) = (NewName("/keys/"), Guid.NewGuid().ToString());
        long revision = await writer.PutAsync(key, value, cancellation);
        EtcdEntry? entry = await reader.GetAsync(key, cancellation);
        Check(entry?.Revision >= revision, "a linearizable read missed an acknowledged write");
        Check(entry.Revision > revision || entry.Value == value, "a read returned a wrong value");
    }

    /// <summary>Checks that a watch delivers earlier and later changes, each once and in order.</summary>
    public static async Task WatchAsync(EtcdClient writer, EtcdClient reader, CancellationToken cancellation)
    {
        string key = NewName("/watched/");
        var expected = new Queue<long>([await writer.PutAsync(key, "first", cancellation)]);
        Task<long> second = writer.PutAsync(key, "second", cancellation);
        var options = new WatchOptions { FromRevision = expected.Peek(), WithPrevious = Random.Shared.Next(2) == 0 };
        await using EtcdWatch watch = await reader.WatchAsync(EtcdKeys.One(key), options, cancellation);
        expected.Enqueue(await second);
        expected.Enqueue(await writer.PutAsync(key, "third", cancellation));
        await foreach (EtcdChange change in watch.WithCancellation(cancellation))
        {
            Check(change.Revision == expected.Dequeue(), "a watch missed or repeated a change");
            if (expected.Count == 0)
            {
                return;
            }
        }

        Check(false, "a watch ended without an error");
    }

    private Task PutAndReadAsync(CancellationToken cancellation) =>
        PutAndReadAsync(cluster.AnyClient, cluster.AnyClient, cancellation);

    private Task WatchAsync(CancellationToken cancellation) =>
        WatchAsync(cluster.AnyClient, cluster.AnyClient, cancellation);

    private async Task CompactAsync(CancellationToken cancellation)
    {
        EtcdClient client = cluster.AnyClient;
        long revision = await client.PutAsync("/compacted", "", cancellation);
        await client.Kv.CompactAsync(revision, physical: true, cancellation);
    }

    private Task BurstAsync(CancellationToken cancellation) => Task.WhenAll(Enumerable.Range(0, 40).Select(
        Task (i) => i % 4 == 0
            ? cluster.Client.Kv.GetAsync(EtcdKeys.Prefix("/burst/"), cancellation: cancellation)
            : cluster.Client.PutAsync($"/burst/{Random.Shared.Next(1500)}", "value", cancellation)));

    private async Task LargeValuesAsync(CancellationToken cancellation)
    {
        byte[] value = new byte[Random.Shared.GetItems([100, 70_000, 300_000], 1)[0]];
        Array.Fill(value, (byte)Random.Shared.Next());
        await cluster.AnyClient.PutAsync($"/large/{Random.Shared.Next(4)}", value, cancellation);
        await cluster.AnyClient.PutAsync("/large/largest", new byte[400_000], cancellation);
        var request = new RangeRequest
        {
            Key = (EtcdBytes)"/large/",
            RangeEnd = (EtcdBytes)"/large0",
            SortTarget = (RangeRequest.Types.SortTarget)Random.Shared.Next(4),
        };
        RangeResponse response = await cluster.AnyClient.Kv.GetAsync(request, cancellation);
        Check(response.Kvs.All(static kv => !kv.Value.Span.ContainsAnyExcept(kv.Value[0])), "a value is damaged");
        await cluster.AnyClient.Kv.DeleteAsync(EtcdKeys.One("/large/largest"), returnPrevious: true, cancellation);
    }

    private async Task TransactionAsync(CancellationToken cancellation)
    {
        const int Keys = 50;
        string value = Guid.NewGuid().ToString();
        EtcdTransaction write = Enumerable.Range(0, Keys)
            .Aggregate(new EtcdTransaction(), (transaction, i) => transaction.Put($"/equal/{i}", value));
        Task writing = cluster.AnyClient.CommitAsync(write, cancellation);
        EtcdTransaction read = new EtcdTransaction().Get(EtcdKeys.Prefix("/equal/"));
        IReadOnlyList<EtcdEntry> entries = (await cluster.AnyClient.CommitAsync(read, cancellation)).Entries;
        await writing;
        Check(
            entries.Count is 0 or Keys && entries.All(entry => entry.Value == entries[0].Value),
            "a read saw a part of a transaction");
    }

    private async Task IncrementAsync(CancellationToken cancellation)
    {
        string key = NewName("/counters/");
        await cluster.Client.PutAsync(key, "", cancellation);
        await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => cluster.AnyClient.AtomicallyAsync(
            async scope => scope.Put(key, (await scope.GetAsync(key))!.Value.Append("+")), cancellation)));
        Check((await cluster.Client.GetAsync(key, cancellation))?.Value == "++", "an atomic update was lost");
    }

    private async Task WatchProgressAsync(CancellationToken cancellation)
    {
        long revision = await cluster.Client.PutAsync("/progress", "", cancellation);
        var progress = new WatchProgress();
        var request = new WatchCreateRequest { Key = (EtcdBytes)"/never", ProgressNotify = true };
        await foreach (WatchResponse response in
            cluster.AnyClient.Watch.WatchAsync(request, progress, withCreated: true, cancellation))
        {
            Check(response.Events.Count == 0, "a watch got the event of another key");
            if (response.Created)
            {
                await progress.RequestAsync();
            }
            else if (response.Header.Revision >= revision)
            {
                return;
            }
        }
    }

    private async Task MirrorAsync(CancellationToken cancellation)
    {
        string prefix = NewName("/mirrored/");
        await using EtcdMirror<string> mirror = await cluster.Client.MirrorAsync(EtcdKeys.Prefix(prefix), cancellation);
        string value = Guid.NewGuid().ToString();
        long revision = await cluster.AnyClient.PutAsync(prefix + "/key", value, cancellation);
        while (mirror.Revision < revision)
        {
            await Task.Delay(5, cancellation);
        }

        Check(mirror.Values.Contains(value), "a mirror lacks a change before its revision");
    }

    private async Task AbandonCallsAsync(CancellationToken cancellation)
    {
        EtcdClient client = cluster.AnyClient;
        EtcdClient hasty = client.WithTimeout(TimeSpan.FromMilliseconds(Random.Shared.Next(1, 20)));
        using var early = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        early.CancelAfter(Random.Shared.Next(20));
        try
        {
            await Task.WhenAll(
                hasty.PutAsync("/abandoned", "", cancellation),
                client.Kv.GetAsync(EtcdKeys.All, cancellation: early.Token));
        }
        catch (Exception e)
            when (e is OperationCanceledException or EtcdException { Code: RpcStatusCode.DeadlineExceeded })
        {
            // The calls that follow on the same connection must not be affected.
        }

        await PutAndReadAsync(client, client, cancellation);
    }

    /// <summary>Uses a new client, which has only its certificate if there is one.</summary>
    private async Task ConnectAsync(CancellationToken cancellation)
    {
        EtcdClientOptions options = cluster.Options with { SyncInterval = TimeSpan.FromSeconds(1) };
        await using var client = new EtcdClient(options.Tls is null ? options : options with { User = null });
        client.ConnectionStateChanged += static _ => { };
        await PutAndReadAsync(client, client, cancellation);
    }
}
