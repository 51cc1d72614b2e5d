using Netcd.Core.Replication.Requests;

namespace Netcd.Core.Tests.Requests;

public sealed class RequestSlotsTests
{
    [Fact]
    public void Ids_that_share_a_slot_keep_their_own_waiters()
    {
        var slots = new RequestSlots<string>();
        ulong[] ids = [0, ulong.MaxValue, .. Enumerable.Range(1, 10_000).Select(static id => (ulong)id)];
        Array.ForEach(ids, id => slots.Add(id, $"{id}"));

        Assert.Equal(ids.Order(), slots.ToList().Select(static entry => entry.Key).Order());
        Assert.False(slots.Contains(10_001));
        Assert.All(ids, id => Assert.Equal($"{id}", slots.Contains(id) ? slots.Remove(id) : null));
        Assert.All(ids, id => Assert.Null(slots.Remove(id)));
        Assert.Empty(slots.ToList());
    }

    [Fact]
    public void Each_waiter_is_removed_once_when_threads_compete()
    {
        const int count = 100_000;
        var slots = new RequestSlots<string>();
        int[] removals = new int[count + 1];

        Parallel.For(1, count + 1, id =>
        {
            slots.Add((ulong)id, $"{id}");
            Remove(id - 1);
            Remove(id);
        });

        Assert.All(removals[1..], static times => Assert.Equal(1, times));

        void Remove(int id)
        {
            if (slots.Remove((ulong)id) is { } waiter)
            {
                Assert.Equal($"{id}", waiter);
                Interlocked.Increment(ref removals[id]);
            }
        }
    }
}
