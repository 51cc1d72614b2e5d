using Google.Protobuf;
using Netcd.Client;
using Netcd.Embedded;
using Netcd.Processes;
using Netcd.Protocol.Mvcc;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

/// <summary>These members use disks and peer ports, because members in memory do not compare their keys.</summary>
[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class DivergencePageTests(Chromium browser)
{
    [ExtendedFact]
    public async Task A_member_whose_keys_differ_does_not_count_as_up()
    {
        using var folder = new TempFolder();
        string[] urls = [.. FreePorts.Take(6).Select(static port => $"http://127.0.0.1:{port}")];
        EmbeddedEtcd[] members = await Task.WhenAll(StartAsync(0), StartAsync(1), StartAsync(2));
        await using EmbeddedEtcd first = members[0], second = members[1];
        await using (members[2])
        {
            await using EtcdClient client = members[2].CreateClient(new() { RequestTimeout = null });
            await client.PutAsync("greeting", "hello");
        }

        Falsify(folder["m2"]);
        using var abandon = new CancellationTokenSource();
        Task<EmbeddedEtcd> starting = StartAsync(2, abandon.Token);
        try
        {
            await using ConsolePage console = await browser.OpenAsync(first.ClientUrl!);
            await console.GoAsync("");
            await console.PollUntilAsync(console.Text("m2 has different keys than the majority"));

            await Expect(console.Page.Locator(".votes")).ToHaveTextAsync("2 of 3 up · 1 faulty · quorum 2");
            await Expect(console.Headline).Not.ToContainTextAsync("3 of 3");
        }
        finally
        {
            await abandon.CancelAsync();
            await ((Task)starting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await (starting.IsCompletedSuccessfully ? (await starting).DisposeAsync() : default);
        }

        Task<EmbeddedEtcd> StartAsync(int index, CancellationToken cancellation = default) => EmbeddedEtcd.StartAsync(
            new EmbeddedEtcdOptions
            {
                Name = $"m{index}",
                DataDirectory = folder[$"m{index}"],
                PeerUrl = urls[index],
                ClientUrl = urls[3 + index],
                InitialCluster = $"m0={urls[0]},m1={urls[1]},m2={urls[2]}",
            },
            cancellation);
    }

    /// <summary>Changes the stored value under valid checksums. The record of a repair prevents another.</summary>
    private static void Falsify(string data)
    {
        var disk = new LocalDisk();
        using (var database = BoltDatabase.Open(disk, data + "/member/snap/db", new BoltOptions(), NullLog.Instance))
        using (WriteTransaction write = database.BeginWrite())
        {
            WriteBucket bucket = write.GetOrCreateBucket("key"u8);
            (byte[] Revision, KeyValue Pair) only = ([], new());
            bucket.ForEach((revision, pair, _) =>
            {
                only = (revision.ToArray(), KeyValue.Parser.ParseFrom(pair));
                return false;
            });
            only.Pair.Value = ByteString.CopyFromUtf8("wrong");
            bucket.Put(only.Revision, only.Pair.ToByteArray());
            write.Commit();
        }

        File.Delete(data + "/member/key-index");
        File.WriteAllText(data + "/member/divergence-repair", $"{DateTimeOffset.UtcNow:O}");
    }
}
