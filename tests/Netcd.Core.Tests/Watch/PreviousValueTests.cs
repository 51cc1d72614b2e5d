using Netcd.Core.MvccTests;
using Netcd.Core.State.Watch;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;
using static Netcd.Core.Tests.Watch.WatchFixture;

namespace Netcd.Core.Tests.Watch;

/// <summary>The previous values of a large response stay in the store until they are written.</summary>
public sealed class PreviousValueTests : IWatchHeaderSource, IDisposable
{
    private const int Keys = 100;
    private const long Deletion = Keys + 2;

    private static readonly string Value = new('v', 10_000);

    private readonly StoreFixture _fixture = new(isRecorded: false);
    private readonly WatchHub _hub;

    public PreviousValueTests()
    {
        for (int i = 0; i < Keys; i++)
        {
            _fixture.Put($"k{i:d3}", Value).Dispose();
        }

        _fixture.Commit();
        _hub = new(_fixture.World, _fixture.Store, this, WatchFixture.Options, new(), NullLog.Instance, e => throw e);
        _fixture.Store.Observe(_hub);
    }

    WatchHeaderIds IWatchHeaderSource.Current => new(1, 2, 3);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Compaction_does_not_cut_a_response_that_has_begun(bool isFromHistory)
    {
        WatchStream? live = isFromHistory ? null : Watch();
        Delete();
        WatchMessage message = Begin(live ?? Watch());

        Compact(secondsAfter: 50);

        Assert.Equal(Keys, Decode(message).Events.Count(static e => e.PrevKv.Value.ToStringUtf8() == Value));
    }

    [Fact]
    public void Response_that_begins_after_a_compaction_has_all_events()
    {
        (WatchStream first, WatchStream second) = (Watch(), Watch());
        Delete();
        Begin(first);

        Compact(secondsAfter: 1);

        Assert.Equal(Keys, Decode(Begin(second)).Events.Count);
    }

    [Fact]
    public void Compacted_values_are_kept_for_a_minute()
    {
        WatchStream stream = Watch();
        Delete();
        WatchMessage message = Begin(stream);
        PassSeconds(100);
        Assert.Equal(Keys, Decode(message).Events.Count);

        Compact(secondsAfter: 65);

        Assert.Throws<WatchResponseLostException>(() => Decode(message));
    }

    public void Dispose()
    {
        _hub.Dispose();
        _fixture.Dispose();
    }

    private static WatchMessage Begin(WatchStream stream)
    {
        WatchMessage message;
        do
        {
            Assert.True(stream.TryRead(out message));
        }
        while (message.EventCount == 0);
        return message;
    }

    private WatchStream Watch()
    {
        WatchStream stream = _hub.OpenStream();
        WatchCreateRequest request = Request("k", "l", start: Deletion);
        request.PrevKv = true;
        stream.Create(request, EtcdError.None);
        _fixture.World.Settle();
        return stream;
    }

    private void Delete()
    {
        _fixture.Delete("k", "l").Dispose();
        PassSeconds(1);
    }

    private void Compact(int secondsAfter)
    {
        _fixture.Compact(_fixture.Revision).Dispose();
        PassSeconds(secondsAfter);
    }

    private void PassSeconds(int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            _fixture.Put("other", Value).Dispose();
            _fixture.Pass(1000);
        }
    }
}
