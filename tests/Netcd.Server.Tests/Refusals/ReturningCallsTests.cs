using Netcd.Server.Refusals;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Refusals;

public sealed class ReturningCallsTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly ManualTimeProvider _clock = new();
    private readonly ReturningCalls _calls;

    public ReturningCallsTests() => _calls = new(TimeSpan.FromMilliseconds(200), _clock);

    [Fact]
    public void The_attempts_of_one_call_are_recognized() =>
        Assert.Equal(15, FirstRecognized(25, elapsed => _calls.Add("a:1", "/Put", Timeout - elapsed)));

    [Theory]
    [InlineData(1)]
    [InlineData(25)]
    public void Separate_calls_with_equal_timeouts_are_not_mistaken_for_one(int pause) =>
        Assert.Null(FirstRecognized(pause, _ => _calls.Add("a:1", "/Put", Timeout)));

    [Fact]
    public void Calls_of_separate_connections_are_not_mistaken_for_one() =>
        Assert.Null(FirstRecognized(25, elapsed => _calls.Add($"a:{elapsed.Ticks}", "/Watch", null)));

    [Fact]
    public void Occasional_calls_without_a_deadline_are_not_mistaken_for_one() =>
        Assert.Null(FirstRecognized(600, _ => _calls.Add("a:1", "/Watch", null)));

    private int? FirstRecognized(int pauseMilliseconds, Func<TimeSpan, bool> attempt)
    {
        for (int i = 0; i < 1000; i++)
        {
            if (attempt(_clock.GetElapsedTime(0)))
            {
                return i;
            }

            _clock.Advance(TimeSpan.FromMilliseconds(pauseMilliseconds));
        }

        return null;
    }
}
