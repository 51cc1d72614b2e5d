using Netcd.Core.Scheduling;

namespace Netcd.Core.Tests.Scheduling;

public sealed class DequeTests
{
    [Fact]
    public void Agrees_with_a_list_while_it_wraps_and_grows()
    {
        var random = new Random(1);
        var deque = new Deque<int>();
        var list = new List<int>();
        for (int i = 0; i < 5000; i++)
        {
            if (list.Count == 0 || random.Next(100) < 55)
            {
                bool atFront = random.Next(4) == 0;
                deque.Add(i, atFront);
                list.Insert(atFront ? 0 : list.Count, i);
                continue;
            }

            int position = random.Next(2) * (list.Count - 1);
            Assert.Equal((list.Count, list[0]), (deque.Count, deque.First));
            Assert.Equal(list[position], position == 0 ? deque.TakeFirst() : deque.TakeLast());
            list.RemoveAt(position);
        }
    }
}
