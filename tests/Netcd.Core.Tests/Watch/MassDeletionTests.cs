using Google.Protobuf;
using Netcd.Core.MvccTests;
using Netcd.Core.State.Watch;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;
using static Netcd.Core.MvccTests.StoreFixture;
using static Netcd.Core.Tests.Watch.WatchFixture;

namespace Netcd.Core.Tests.Watch;

/// <summary>The store does not list the changes of a mass deletion unless a watcher needs them.</summary>
public sealed class MassDeletionTests : IWatchHeaderSource, IDisposable
{
    private const int Keys = 70_000;
    private const long Deletion = Keys + 2;

    private static readonly byte[] DeleteAll =
        new DeleteRangeRequest { Key = Bytes("m"), RangeEnd = Bytes("n") }.ToByteArray();

    private readonly StoreFixture _fixture = new(isRecorded: false);
    private readonly WatchHub _hub;
    private readonly WatchStream _stream;

    public MassDeletionTests()
    {
        for (int i = 0; i < Keys; i++)
        {
            _fixture.Put($"m{i:d5}", "v").Dispose();
        }

        _hub = new(_fixture.World, _fixture.Store, this, WatchFixture.Options, new(), NullLog.Instance, e => throw e);
        _fixture.Store.Observe(_hub);
        _stream = _hub.OpenStream();
    }

    WatchHeaderIds IWatchHeaderSource.Current => new(1, 2, 3);

    [Theory]
    [InlineData("m00007", "", 1, false)]
    [InlineData("a", "m00010", 10, false)]
    [InlineData("m00007", "", 1, true)]
    [InlineData("a", "m00010", 10, true)]
    [InlineData("m69990", "\0", 10, true)]
    public void Watcher_gets_each_deletion_once(string key, string end, int events, bool startsDuringDeletion)
    {
        if (!startsDuringDeletion)
        {
            Watch(Request(key, end));
        }

        Delete();
        if (startsDuringDeletion)
        {
            Watch(Request(key, end));
        }

        string[] seen = PublishAndRead();
        Assert.Equal((events, events), (seen.Length, seen.Distinct().Count()));
        Assert.All(seen, text => Assert.Matches($"^-m[0-9]+@{Deletion}$", text));
    }

    [Theory]
    [InlineData("m00000", false)]
    [InlineData("m69999", false)]
    [InlineData("m69999", true)]
    public void Watcher_gets_the_deletion_of_a_revoked_key(string key, bool startsDuringDeletion)
    {
        ReadOnlyMemory<byte>[] keys = [.. Enumerable.Range(0, Keys).Select(i => Bytes($"m{i:d5}").Memory)];
        Watch(Request(startsDuringDeletion ? "other" : key));

        _fixture.ApplyUnpublished(kv => new(EtcdError.None, kv.DeleteKeys(keys))).Dispose();
        Watch(Request(startsDuringDeletion ? key : "other"));

        Assert.Equal([$"-{key}@{Deletion}"], PublishAndRead());
    }

    [Fact]
    public void Later_watcher_reads_the_deletion_from_the_history()
    {
        // The hub keeps recent changes only while a watcher is lagging.
        Watch(Request("other", start: 2));
        Delete();
        _fixture.Store.Publish();

        Watch(Request("m69999", start: Deletion));

        Assert.Equal([$"-m69999@{Deletion}"], PublishAndRead());
    }

    [Fact]
    public void Watcher_of_other_keys_continues_and_causes_no_list_of_changes()
    {
        Watch(Request("n", "o"));

        long before = GC.GetAllocatedBytesForCurrentThread();
        Delete();
        long bytesPerKey = (GC.GetAllocatedBytesForCurrentThread() - before) / Keys;
        _fixture.Put("n", "v").Dispose();

        Assert.Equal([$"n=v@{Deletion + 1}"], PublishAndRead());
        Assert.InRange(bytesPerKey, 0, 150);
    }

    public void Dispose()
    {
        _hub.Dispose();
        _fixture.Dispose();
    }

    private void Watch(WatchCreateRequest request) => _stream.Create(request, EtcdError.None);

    private void Delete() => _fixture.ApplyUnpublished(kv => kv.DeleteRange(DeleteAll, wantBody: false)).Dispose();

    private string[] PublishAndRead()
    {
        _fixture.Store.Publish();
        _fixture.World.Settle();
        return Texts(ReadQueued(_stream));
    }
}
