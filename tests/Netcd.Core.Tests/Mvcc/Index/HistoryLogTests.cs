using System.Runtime.CompilerServices;
using Netcd.Core.State.Mvcc.Index;

namespace Netcd.Core.Tests.Mvcc.Index;

public sealed class HistoryLogTests
{
    [Fact]
    public void A_change_takes_32_bytes() => Assert.Equal(32, Unsafe.SizeOf<HistoryNode>());

    [Theory]
    [InlineData(1)]
    [InlineData(200)]
    public void Shortcuts_lead_to_the_same_changes_as_a_full_walk(int writesPerRead)
    {
        var (history, random) = (new HistoryLog(), new Random(1));
        List<(long Place, HistoryNode Node)>[] keys = [[], [], []];
        for (long main = 1; main <= 8_999; main++)
        {
            List<(long Place, HistoryNode Node)> changes = keys[random.Next(keys.Length)];
            var node = new HistoryNode
            {
                Main = main,
                SupersededBy = main + 1,
                Previous = changes.Count > 0 ? changes[^1].Place : HistoryLog.None,
                IsTombstone = random.Next(4) == 0,
                Sub = random.Next(),
            };
            changes.Add((history.Append(node), node));
            history.Trim(main % 3000 == 0 ? main - 2500 : 0, int.MaxValue);
            if (main % writesPerRead == 0)
            {
                long revision = random.NextInt64(main);
                (long place, HistoryNode expected) = changes.FindLast(change => change.Node.Main <= revision);

                bool isFound = history.TryFindAt(changes[^1].Place, revision, out HistoryNode found);

                Assert.Equal(place >= history.Places.First, isFound);
                Assert.Equal(isFound ? expected : default, found with { Shortcut = 0 });
            }
        }

        // Once a reader has been there, the way to the oldest change is short.
        int steps = 0;
        history.TryFindAt(keys[0][^1].Place, revision: 0, out _);
        for (long place = keys[0][^1].Place; history.TryGet(place, out HistoryNode node); steps++)
        {
            place = node.Shortcut != 0 ? place - node.Shortcut : node.Previous;
        }

        Assert.InRange(steps, 1, 300);
    }
}
