using System.Text;
using Netcd.Core.Runtime.Scheduling;

namespace Netcd.Core.Tests.Scheduling;

public sealed class FairQueueTests
{
    private readonly FairQueue<string> _queue = new();

    [Fact]
    public void More_connections_do_not_buy_a_larger_share()
    {
        for (int i = 0; i < 100; i++)
        {
            Add(new("greedy", $"{i}", ""), "greedy", 10);
        }

        Add(new("modest", "1", ""), "modest", 100);

        Assert.Equal(50, Take(100).Count(item => item == "modest"));
    }

    [Theory]
    [InlineData("other", "1", "/a/")]
    [InlineData("user", "2", "/a/")]
    [InlineData("user", "1", "/b/")]
    public void New_flow_does_not_wait_behind_a_backlog(string client, string connection, string prefix)
    {
        Add(new("user", "1", "/a/"), "old", 1000);
        Take(10);

        Add(new(client, connection, prefix), "new", 1);

        Assert.Equal("new", _queue.Dequeue());
    }

    [Fact]
    public void New_connection_does_not_wait_for_a_turn_of_every_other_one()
    {
        for (int i = 0; i < 10; i++)
        {
            Add(new("user", $"{i}", ""), "old", 10);
        }

        Take(11);
        Add(new("user", "new", ""), "new", 1);

        Assert.Equal("new", _queue.Dequeue());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void One_large_item_does_not_put_its_flow_behind_many_others_for_long(bool shareAnAddress)
    {
        Add(FlowOf("modest"), "large", 1, cost: 1_000_000);
        Add(FlowOf("modest"), "small", 1);
        for (int i = 0; i < 250; i++)
        {
            Add(FlowOf($"{i}"), "other", 8, cost: 20_000);
        }

        Assert.Contains("small", Take(1500));

        Flow FlowOf(string name) => new(shareAnAddress ? "" : name, name, "");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Small_items_pass_the_large_ones_of_many_flows_but_do_not_starve_them(bool shareAnAddress)
    {
        for (int i = 0; i < 130; i++)
        {
            Add(FlowOf($"{i}"), "large", 1, cost: 10_000);
            Take(i < 30 ? 0 : 1);
        }

        List<string> served = [];
        for (int i = 0; i < 330; i++)
        {
            Add(FlowOf($"modest {i}"), "small", served is [.., "large"] ? 0 : 1, cost: 1000);
            served.Add(_queue.Dequeue());
        }

        Assert.InRange(served.IndexOf("small"), 0, 5);
        Assert.Equal(30, served.Count(item => item == "large"));

        Flow FlowOf(string name) => new(shareAnAddress ? "" : name, name, "");
    }

    [Fact]
    public void Backlog_of_large_items_does_not_let_small_ones_delay_a_third_flow_for_long()
    {
        Add(new("greedy", "", ""), "large", 100, cost: 1_000_000);
        List<string> served = [];
        for (int i = 0; i < 1500; i++)
        {
            Add(new($"{i}", "", ""), i == 300 ? "medium" : "small", 1, cost: i == 300 ? 400_000 : 2000);
            served.AddRange(Take(i < 200 ? 0 : 1));
        }

        Assert.Contains("medium", served);
    }

    [Fact]
    public void Flood_of_large_items_gets_about_the_same_bytes_as_a_flow_of_small_ones()
    {
        Add(new("greedy", "", ""), "large", 1000, cost: 10_000);
        Add(new("modest", "", ""), "small", 1000);

        Assert.InRange(Take(505).Count(item => item == "large"), 5, 10);
    }

    [Fact]
    public void Flows_share_by_measured_cost()
    {
        Add(new("slow", "", ""), "slow", 200, cost: 0);
        Add(new("fast", "", ""), "fast", 200, cost: 0);
        int slow = 0;

        for (int i = 0; i < 110; i++)
        {
            string client = _queue.Dequeue();
            _queue.Charge(new(client, "", ""), client == "slow" ? 1000 : 100);
            slow += client == "slow" ? 1 : 0;
        }

        Assert.Equal(10, slow);
    }

    [Fact]
    public void Stream_of_new_flows_does_not_starve_an_old_one()
    {
        Add(new("old", "", ""), "old", 100);
        int served = 0;

        for (int i = 0; i < 100; i++)
        {
            Add(new($"{i}", "", ""), "new", 1);
            served += _queue.Dequeue() == "old" ? 1 : 0;
        }

        Assert.InRange(served, 5, 50);
    }

    [Fact]
    public void Every_item_leaves_once_and_in_the_order_of_its_flow()
    {
        var random = new Random(1);
        var queue = new FairQueue<(Flow Flow, int Number)>();
        var model = new List<(Flow Flow, int Number)>();
        for (int i = 0; i < 20_000; i++)
        {
            if (model.Count == 0 || random.Next(2) == 0)
            {
                var flow = new Flow($"{random.Next(3)}", $"{random.Next(3)}", $"{random.Next(2)}");
                queue.Enqueue(flow, (flow, i), random.Next(100));
                model.Add((flow, i));
                continue;
            }

            bool drops = random.Next(4) == 0;
            string client = model[random.Next(model.Count)].Flow.Client;
            var ofClient = model.Where(other => other.Flow.Client == client);
            Assert.Equal(ofClient.Count(), queue.CountOf(client));
            var item = drops ? queue.DropFromLongest(client) : queue.Dequeue();
            var ofFlow = model.Where(other => other.Flow == item.Flow);
            var lengths = ofClient.CountBy(other => other.Flow.Connection).ToDictionary();
            Assert.Equal(drops ? ofFlow.Last() : ofFlow.First(), item);
            Assert.True(
                !drops || (item.Flow.Client == client && lengths[item.Flow.Connection] == lengths.Values.Max()));
            queue.Charge(item.Flow, random.Next(100));
            model.Remove(item);
            Assert.Equal(model.Count, queue.Count);
        }
    }

    [Theory]
    [InlineData("/registry/pods/default/web", "/registry/pods/")]
    [InlineData("jobs/17", "jobs/")]
    [InlineData("/flat", "")]
    public void Prefix_has_at_most_two_directories(string key, string prefix) =>
        Assert.Equal(prefix, Flow.PrefixOf(Encoding.UTF8.GetBytes(key)));

    private void Add(Flow flow, string item, int count, long cost = 100)
    {
        for (int i = 0; i < count; i++)
        {
            _queue.Enqueue(flow, item, cost);
        }
    }

    private string[] Take(int count) => [.. Enumerable.Range(0, count).Select(_ => _queue.Dequeue())];
}
