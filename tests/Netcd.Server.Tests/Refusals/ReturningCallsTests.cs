using Netcd.Server.Refusals;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Refusals;

public sealed class ReturningCallsTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly ManualTimeProvider _clock = new();
    private readonly ReturningCalls _calls;

    public ReturningCallsTests() => _calls = new(_clock);

    [Theory]
    [InlineData(25, 8)]
    [InlineData(7000, 1)]
    public void The_attempts_of_one_call_are_recognized(int pause, int attempt) =>
        Assert.Equal(attempt, FirstRecognized(pause, elapsed => _calls.Add("a:1", "/Put", 0, Timeout - elapsed)));

    [Fact]
    public void A_varying_delay_does_not_hide_a_call() => Assert.Equal(8, FirstRecognized(25, elapsed =>
        _calls.Add("a:1", "/Put", 0, Timeout - elapsed - TimeSpan.FromMilliseconds(elapsed.Milliseconds % 2))));

    [Fact]
    public void A_call_is_still_recognized_after_it_has_waited_at_other_members()
    {
        Assert.NotNull(FirstRecognized(25, _ => _calls.Add("a:1", "/Range", 0, null)));
        _clock.Advance(TimeSpan.FromSeconds(35));

        Assert.Equal(2, _calls.Add("a:1", "/Range", 0, null));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(25)]
    public void Separate_calls_with_equal_timeouts_are_not_mistaken_for_one(int pause) =>
        Assert.Null(FirstRecognized(pause, _ => _calls.Add("a:1", "/Put", 0, Timeout)));

    [Fact]
    public void Calls_of_separate_connections_are_not_mistaken_for_one() =>
        Assert.Null(FirstRecognized(25, elapsed => _calls.Add($"a:{elapsed.Ticks}", "/Watch", 0, null)));

    [Fact]
    public void Different_requests_without_a_deadline_are_not_mistaken_for_one() =>
        Assert.Null(FirstRecognized(25, elapsed => _calls.Add("a:1", "/Put", (int)elapsed.TotalMilliseconds, null)));

    private int? FirstRecognized(int pauseMilliseconds, Func<TimeSpan, long> attempt)
    {
        for (int i = 0; i < 1000; i++)
        {
            if (attempt(_clock.GetElapsedTime(0)) > 0)
            {
                return i;
            }

            _clock.Advance(TimeSpan.FromMilliseconds(pauseMilliseconds));
        }

        return null;
    }
}
