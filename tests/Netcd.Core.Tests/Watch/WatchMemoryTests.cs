using System.Buffers;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Watch;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Watch;

public sealed class WatchMemoryTests : IDisposable
{
    private const int Revisions = 40;
    private const int HistoryLimit = 200_000;

    private readonly WatchFixture _watches =
        new(WatchFixture.Options with { MaxRevisionsPerScan = 2 }, memory: 16 * HistoryLimit);

    public WatchMemoryTests()
    {
        for (int i = 0; i < Revisions; i++)
        {
            _watches.Put($"k{i:d2}", new string('v', 10_000));
        }
    }

    [Fact]
    public void Slow_streams_hold_bounded_history_and_do_not_delay_other_connections()
    {
        WatchStream[] slow = [.. Enumerable.Range(0, 20).Select(_ => Open("slow"))];

        Assert.InRange(_watches.Hub.Memory.Bytes, 1, HistoryLimit);
        Assert.Equal(Revisions, WatchFixture.Texts(_watches.Read(Open("other"))).Length);
        Array.ForEach(slow, stream => stream.Dispose());
        Assert.Equal(0, _watches.Hub.Memory.Bytes);
    }

    [Fact]
    public void Stalled_stream_is_closed_so_that_a_waiting_one_continues()
    {
        WatchStream stalled = Open("shared"), waiting = Open("shared");
        bool isReported = false;
        stalled.OnStalled = () => isReported = true;
        Assert.Empty(WatchFixture.Texts(_watches.Read(waiting)));

        for (int i = 0; i <= StallTimer.Limit.TotalSeconds; i++)
        {
            _watches.World.ManualClock.Advance(TimeSpan.FromSeconds(1));
            _watches.World.Settle();
        }

        Assert.True(isReported);
        Assert.Equal(Revisions, WatchFixture.Texts(_watches.Read(waiting)).Length);
    }

    [Fact]
    public void Large_revision_is_written_in_pieces_with_all_previous_values()
    {
        WatchStream stream = _watches.Open(new WatchCreateRequest(WatchFixture.Request("k", "l")) { PrevKv = true });
        _watches.Read(stream);
        _watches.Write([.. Enumerable.Range(0, Revisions).Select(i => ($"k{i:d2}", (string?)null))]);
        Assert.True(stream.TryRead(out WatchMessage message));
        var output = new ArrayBufferWriter<byte>();

        for ((int Event, int Offset) next = default; next.Event < Revisions;)
        {
            int before = output.WrittenCount;
            message.WritePiece(output, ref next, 3_001);
            Assert.InRange(output.WrittenCount - before, 1, 3_100);
        }

        Assert.Equal(message.Size, output.WrittenCount);
        var sizes = WatchResponse.Parser.ParseFrom(output.WrittenSpan).Events.Select(e => e.PrevKv.Value.Length);
        Assert.Equal(Enumerable.Repeat(10_000, Revisions), sizes);
    }

    public void Dispose() => _watches.Dispose();

    private WatchStream Open(string connection)
    {
        WatchStream stream = _watches.Hub.OpenStream();
        stream.Connection = connection;
        stream.Create(WatchFixture.Request("k", "l", start: 1), EtcdError.None);
        _watches.World.Settle();
        return stream;
    }
}
