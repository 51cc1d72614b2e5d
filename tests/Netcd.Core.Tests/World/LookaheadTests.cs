using Netcd.Core.Runtime.World;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.World;

public sealed class LookaheadTests
{
    private readonly ThreadWorld _world = new();

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public void Results_come_in_order_up_to_the_first_failure(int depth)
    {
        List<int> results = [];
        IEnumerable<Func<int>> steps = Enumerable.Range(0, 100)
            .Select<int, Func<int>>(static n => () => n < 50 ? n : throw new IOException($"step {n}"));

        var failure = Assert.Throws<IOException>(() =>
        {
            foreach (int result in Lookahead.Run(_world, "test", depth, steps))
            {
                results.Add(result);
            }
        });

        Assert.Equal("step 50", failure.Message);
        Assert.Equal(Enumerable.Range(0, 50), results);
    }

    [Fact]
    public async Task The_next_step_runs_while_a_result_is_used_and_disposal_waits_for_it()
    {
        (TaskCompletionSource began, TaskCompletionSource mayEnd) = (new(), new());
        bool hasEnded = false;
        IEnumerator<bool> results = Lookahead.Run<bool>(_world, "test", 1, [static () => true, Second]).GetEnumerator();

        Assert.True(results.MoveNext());
        await began.Task.WaitAsync(TimeSpan.FromMinutes(1));
        Task<bool> disposal = Task.Run(() =>
        {
            results.Dispose();
            return hasEnded;
        });
        mayEnd.SetResult();

        Assert.True(await disposal);

        bool Second()
        {
            ThreadPool.QueueUserWorkItem(_ => began.SetResult());
            mayEnd.Task.Wait();
            return hasEnded = true;
        }
    }
}
