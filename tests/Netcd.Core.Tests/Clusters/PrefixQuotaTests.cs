using System.Buffers;
using Google.Protobuf;
using Netcd.Core.Host;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Quotas;
using Netcd.Core.State.Usage;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;

namespace Netcd.Core.Tests.Clusters;

public sealed class PrefixQuotaTests
{
    private TestCluster _cluster = new TestCluster(11, 3).Start();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Sequential_writes_are_refused_exactly_when_they_would_exceed_a_nested_quota(int seed)
    {
        SetRules("prefix a/ bytes=20000\nprefix a/b/ keys=2");
        var random = new Random(seed);
        var sizes = new Dictionary<string, int>();
        int refused = 0;
        for (int step = 0; step < 200; step++)
        {
            string key = random.GetItems(["a/", "a/b/", "a/c/", "z/"], 1)[0] + random.Next(4);
            TestMember member = _cluster.Members[random.Next(3)];
            if (random.Next(5) == 0)
            {
                byte[] delete = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8(key) }.ToByteArray();
                Assert.Equal(default, _cluster.Do(async () => await member.Member!.Kv.DeleteRangeAsync(delete)).Error);
                sizes.Remove(key);
            }
            else
            {
                int length = random.Next(6000);
                var after = new Dictionary<string, int>(sizes) { [key] = key.Length + length };
                bool fits = after.Where(static pair => pair.Key[0] == 'a').Sum(static pair => pair.Value) <= 20_000
                    && after.Keys.Count(static name => name[2] == 'b') <= 2;
                Assert.Equal(fits, _cluster.Do(() => member.PutAsync(key, new string('x', length))) == default);
                (sizes, refused) = fits ? (after, refused) : (sizes, refused + 1);
            }

            _cluster.RunFor(TimeSpan.FromMilliseconds(200));
        }

        Assert.InRange(refused, 10, 100);
        Assert.False(_cluster.Leader!.Member!.Alarms.AnyActive);
    }

    [Fact]
    public void Concurrent_large_writes_through_one_member_do_not_overshoot()
    {
        SetRules("prefix a/ bytes=55kB");
        Assert.Equal(5, PutConcurrently(40, 10_000));
    }

    [Fact]
    public void A_write_rate_allows_a_burst_delays_the_next_writes_and_refuses_the_rest()
    {
        SetRules("prefix a/ write-rate=10kB/s");
        Assert.Equal(19, PutConcurrently(100, 1000));
        _cluster.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(5, PutConcurrently(5, 1000));
    }

    [Fact]
    public void A_nested_transaction_counts_with_its_larger_branch()
    {
        SetRules("prefix a/ keys=1");
        var two = new RequestOp { RequestTxn = new() { Failure = { Put("a/1", 1), Put("a/2", 1) } } };
        Assert.Equal(
            new QuotaRefusal("etcdserver: quota exceeded: prefix \"a/\" is limited to 1 keys"),
            Txn(new() { Success = { two } }).Response);
        Assert.Equal(default, Txn(new() { Success = { Put("a/1", 1) }, Failure = { Put("a/2", 1) } }).Error);
    }

    [Theory]
    [InlineData("", "/registry/pods/a/1 /registry/pods/b/1 /registry/x/1 z", "/registry/pods/=2 /registry/x/=1 z=1")]
    [InlineData("", "/a/b/c/1 /a/b/c/2 /a/b/d", "/a/b/c/=2 /a/b/d=1")]
    [InlineData("", "/a/b/1 /a/c /b/1 c/1 c/2", "/a/=2 /b/=1 c/=2")]
    [InlineData("a/b", "a/a a/b a/b/1 a/b/2 a/bc a/c", "a/b/=2 a/b=1 a/bc=1")]
    [InlineData("b", "a c", "")]
    public void Usage_is_grouped_where_the_keys_differ(string prefix, string keys, string expected)
    {
        Txn(new() { Success = { keys.Split(' ').Select(static key => Put(key, 1)) } });
        IEnumerable<string> groups = Usage(prefix).Entries.Select(static e => $"{e.Name.ToStringUtf8()}={e.Keys}");
        Assert.Equal(expected, string.Join(' ', groups.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void A_sampled_scan_counts_exactly_and_finds_a_hot_key()
    {
        _cluster = new TestCluster(11, 1).Start();
        foreach (int[] keys in Enumerable.Range(100_000, 110_000).Chunk(128))
        {
            Txn(new() { Success = { keys.Select(static i => Put($"a/{i}", i % 2 * 24)) } });
        }

        for (int i = 0; i < 11; i++)
        {
            Txn(new() { Success = { Put("a/hot", 995) } });
        }

        UsageResponse usage = Usage("");

        Assert.Equal((true, 110_001, 10), (usage.IsEstimate, usage.Total.Keys, usage.Total.Revisions));
        Assert.InRange(usage.Total.LiveBytes, 2_100_000, 2_300_000);
        Assert.Equal(10_000, Assert.Single(usage.MostHistory).HistoryBytes);
    }

    private static RequestOp Put(string key, int length) => new()
    {
        RequestPut = new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(new byte[length]) },
    };

    private ApplyResult Txn(TxnRequest txn) => _cluster.Do(async () =>
        await _cluster.Leader!.Member!.Kv.TxnAsync(default, new ReadOnlySequence<byte>(txn.ToByteArray())));

    private int PutConcurrently(int count, int length) => _cluster
        .Do(() => Task.WhenAll(
            Enumerable.Range(0, count).Select(i => _cluster.Members[0].PutAsync($"a/{i}", new string('x', length)))))
        .Count(static error => error == EtcdError.None);

    private UsageResponse Usage(string prefix)
    {
        EtcdMember member = _cluster.Leader!.Member!;
        var scan = new UsageScan(member.Store, new() { Prefix = ByteString.CopyFromUtf8(prefix), Limit = 9 }, default);
        Assert.Equal(EtcdError.None, _cluster.Do(() => scan.RunAsync(member.Scheduler.Work, default)));
        return scan.Finish();
    }

    private void SetRules(string text)
    {
        foreach (TestMember member in _cluster.Members)
        {
            member.Member!.Kv.Quotas.SetRules(QuotaRuleParser.Parse(text));
        }
    }
}
