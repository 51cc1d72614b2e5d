using Netcd.Rpc.Calls;
using Netcd.Rpc.Http2;
using Netcd.TestSupport;

namespace Netcd.Rpc.Tests;

public sealed class SpareCompressorTests
{
    private readonly ManualTimeProvider _clock = new();
    private readonly OutputBudget _budget = new() { Limit = () => 100 };
    private readonly SpareCompressor _compressor = new();

    [Fact]
    public async Task Response_waits_for_its_turn_but_not_beyond_the_limit()
    {
        Assert.True(await TakeAsync(10));
        (Task<bool> second, Task<bool> third) = (TakeAsync(10), TakeAsync(10));
        Assert.False(second.IsCompleted);

        _compressor.Release();
        Assert.True(await Soon.In(second));

        _clock.Advance(SpareCompressor.LongestWait);
        Assert.False(await Soon.In(third));
    }

    [Theory]
    [InlineData(0, 26)]
    [InlineData(60, 16)]
    public async Task Response_that_does_not_fit_keeps_neither_the_turn_nor_memory(long used, long bytes)
    {
        _budget.Add(used);

        Assert.False(await Soon.In(TakeAsync(bytes)));
        Assert.True(await Soon.In(TakeAsync(bytes - 1)));
    }

    [Fact]
    public async Task Wait_ends_with_the_call_or_after_half_of_its_time()
    {
        using var call = new CancellationTokenSource();
        Assert.True(await TakeAsync(10));
        (Task<bool> ended, Task<bool> urgent) = (TakeAsync(1, null, call.Token), TakeAsync(1, TimeSpan.FromSeconds(1)));

        await call.CancelAsync();
        Assert.False(await Soon.In(ended));

        _clock.Advance(TimeSpan.FromSeconds(0.5));
        Assert.False(await Soon.In(urgent));
    }

    private Task<bool> TakeAsync(long bytes, TimeSpan? remaining = null, CancellationToken cancellation = default) =>
        _compressor.TryTakeAsync(_budget, bytes, remaining, _clock, cancellation).AsTask();
}
