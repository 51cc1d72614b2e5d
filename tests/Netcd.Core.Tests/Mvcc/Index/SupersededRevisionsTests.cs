using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;

namespace Netcd.Core.MvccTests.Index;

public sealed class SupersededRevisionsTests
{
    [Theory]
    [InlineData(100, 200, true, false)]
    [InlineData(100, 200, false, true)]
    [InlineData(300_000, 2, true, true)]
    public void Answers_are_exact_or_left_to_the_index(
        int revisions, int changes, bool isTrimmedRemoved, bool needsIndex)
    {
        var random = new Random(revisions);
        var history = new HistoryLog();
        var expected = new List<(Revision Change, bool IsSuperseded)>();
        for (int main = 1; main <= revisions; main++)
        {
            for (int sub = 0; sub < changes; sub++)
            {
                expected.Add((new Revision(main, sub), random.Next(2) == 0));
                bool isTrimmed = !isTrimmedRemoved && main < revisions / 4;
                if (expected[^1].IsSuperseded && !isTrimmed)
                {
                    history.Append(new HistoryNode { Main = main, Sub = sub, SupersededBy = revisions });
                }
            }
        }

        var found = new SupersededRevisions(history, history.Places, revisions / 2, revisions, isTrimmedRemoved);

        Assert.DoesNotContain(expected, item => found.Contains(item.Change) == !item.IsSuperseded);
        Assert.Equal(needsIndex, expected.Exists(item => found.Contains(item.Change) is null));
    }
}
