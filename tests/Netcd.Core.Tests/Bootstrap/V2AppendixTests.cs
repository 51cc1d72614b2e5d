using Netcd.Core.State.V2;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Bootstrap;

public sealed class V2AppendixTests
{
    private readonly MemoryDisk _disk = new();
    private readonly V2Store _store = new();

    public V2AppendixTests() => Commit();

    [Fact]
    public void Members_alone_add_nothing_to_a_database()
    {
        Execute("PUT", "/0/members/1");
        int length = _disk.ReadFile("/db").Length;

        V2Appendix.AddTo(_disk, "/db", _store.View);

        Assert.Equal(length, _disk.ReadFile("/db").Length);
        Assert.Null(V2Appendix.Read(_disk, "/db"));
    }

    [Fact]
    public void Hidden_keys_and_later_changes_are_restored_but_no_members()
    {
        byte[] early = Execute("POST", "/1/_queue");
        V2Appendix.AddTo(_disk, "/db", _store.View);
        Execute("PUT", "/0/members/1");
        byte[] late = Execute("POST", "/1/_queue");

        V2Store restored = V2Appendix.Read(_disk, "/db")!;
        Assert.True(V2Change.TryApply(early, restored) && V2Change.TryApply(late, restored));

        Assert.Equal(_store.View.NamesIn("/1/_queue"), restored.View.NamesIn("/1/_queue"));
        Assert.Empty(restored.View.NamesIn("/0"));
    }

    [Fact]
    public void Many_keys_are_encoded_in_small_pieces()
    {
        Enumerable.Range(0, 3000).ToList().ForEach(i => Execute("PUT", $"/1/{i % 7}/key{i}"));
        int length = _disk.ReadFile("/db").Length;
        V2Appendix.AddTo(_disk, "/db", _store.View);
        Assert.Equal(_store.View.NamesIn("/1/3"), V2Appendix.Read(_disk, "/db")!.View.NamesIn("/1/3"));

        using var database = BoltDatabase.Open(_disk, "/db", new() { ReadOnly = true }, NullLog.Instance);
        using ReadTransaction read = database.BeginRead();
        int[] pieces = [.. V2Appendix.For(read, _store.View).Select(static piece => piece.Length)];
        Assert.Equal(_disk.ReadFile("/db").Length - length, pieces.Sum());
        Assert.InRange(pieces.Max(), 1, pieces.Sum() / 5);
    }

    [Fact]
    public void A_write_to_the_database_voids_the_appendix()
    {
        Execute("PUT", "/1/key");
        V2Appendix.AddTo(_disk, "/db", _store.View);

        Commit();

        Assert.Null(V2Appendix.Read(_disk, "/db"));
    }

    private void Commit()
    {
        using var database = BoltDatabase.Open(_disk, "/db", new() { GrowthStep = 0 }, NullLog.Instance);
        using WriteTransaction write = database.BeginWrite();
        write.GetOrCreateBucket("meta"u8).Put("k"u8, "v"u8);
        write.Commit();
    }

    private byte[] Execute(string method, string path)
    {
        var request = new V2Request { Method = method, Path = path, Value = "v" };
        byte[] change = V2Change.Encode(request, _store.Index, changesDirectories: false);
        V2Executor.Execute(_store, request, now: 0, changesDirectories: false);
        return change;
    }
}
