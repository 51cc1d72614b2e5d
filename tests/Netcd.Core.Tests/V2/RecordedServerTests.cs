using System.Buffers;
using System.Text;
using Netcd.Core.State.V2;

namespace Netcd.Core.Tests.V2;

/// <summary>The store against recordings of real etcd 3.4 and 3.5.</summary>
public sealed class RecordedServerTests
{
    [Theory]
    [MemberData(nameof(Replay.Names), MemberType = typeof(Replay))]
    public void Snapshots_of_etcd_load_and_save_to_the_same_bytes(string name)
    {
        var replay = Replay.Load(name);
        Assert.NotEmpty(replay.Snapshots);
        foreach (string json in replay.Snapshots.Values)
        {
            var store = new V2Store();
            store.Recover(Encoding.UTF8.GetBytes(json));
            string expected = name.StartsWith("v2-", StringComparison.Ordinal) ? Replay.OneSpelling(json) : json;
            Assert.Equal(expected, Encoding.UTF8.GetString(store.Save()));
        }
    }

    [Theory]
    [MemberData(nameof(Replay.Names), MemberType = typeof(Replay))]
    public void Applying_the_log_of_etcd_gives_its_snapshots(string name)
    {
        var replay = Replay.Load(name);
        int compared = 0;
        foreach ((ulong index, string json) in replay.Snapshots)
        {
            var store = new V2Store();
            if (replay.Apply(store, Replay.NewMembership(store), index))
            {
                Assert.Equal(Replay.Comparable(json), Replay.Comparable(Encoding.UTF8.GetString(store.Save())));
                compared++;
            }
        }

        // The third member of s35-three got its last snapshot from the leader and lacks the log before it.
        Assert.True(compared >= (name == "s35-three-m2" ? 1 : replay.Snapshots.Count));
    }

    [Theory]
    [InlineData("v2-3.4.23")]
    [InlineData("v2-3.5.30")]
    public void Applying_the_log_of_etcd_gives_its_answers(string name)
    {
        var replay = Replay.Load(name);
        var store = new V2Store();
        int at = 0;
        replay.Apply(store, Replay.NewMembership(store), replay.Entries.Keys.Max(), backend: null, (request, result) =>
        {
            // The empty path is the server's own probe behind GET /health.
            if (!result.HasAnswer || request.Path.Length == 0)
            {
                return;
            }

            Replay.Answer expected = replay.Answers[at++];
            (int status, ulong index, string body) = Render(store, result);
            Assert.Equal((expected.Status, Replay.Comparable(expected.Body)), (status, Replay.Comparable(body)));
            Assert.True(expected.Index == index, $"answer {at}: {request} gave index {index}, etcd {expected.Index}");
        });
        Assert.Equal(replay.Answers.Count, at);
    }

    [Theory]
    [MemberData(nameof(Replay.Names), MemberType = typeof(Replay))]
    public void Every_recorded_entry_is_recognised_and_requests_encode_to_the_same_bytes(string name)
    {
        int requests = 0;
        foreach (Replay.Entry entry in Replay.Load(name).Entries.Values.Where(static e => e.Type == 0))
        {
            NormalEntryKind kind = NormalEntries.KindOf(entry.Data);
            Assert.NotEqual(NormalEntryKind.Malformed, kind);
            if (kind == NormalEntryKind.V2)
            {
                requests++;
                Assert.True(V2RequestCodec.TryDecode(entry.Data, out V2Request? request));
                Assert.Equal(Convert.ToHexString(entry.Data), Convert.ToHexString(V2RequestCodec.Encode(request)));
            }
        }

        Assert.True(requests > 0);
    }

    private static (int Status, ulong Index, string Body) Render(V2Store store, V2Result result)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(buffer);
        if (result.Failed)
        {
            result.Error.WithoutPrefix(V2Path.KeysPrefix).WriteTo(json);
            return (result.Error.HttpStatus, result.Error.Index, Encoding.UTF8.GetString(buffer.WrittenSpan));
        }

        Assert.Equal(store.Index, result.Event.EtcdIndex);
        result.Event.WriteTo(json, V2Path.KeysPrefix);
        return (result.Event.IsCreated ? 201 : 200, result.Event.EtcdIndex, Encoding.UTF8.GetString(buffer.WrittenSpan));
    }
}
