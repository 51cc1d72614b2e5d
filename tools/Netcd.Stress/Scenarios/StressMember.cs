using System.Text;
using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Host.Offline;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.World;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;

namespace Netcd.Stress.Scenarios;

/// <summary>A running cluster of one member, with blocking calls that check their results.</summary>
internal sealed class StressMember : IDisposable
{
    private readonly Round _round;
    private readonly Task _faulted;

    /// <summary>Starts the member on the data that the world's disk has, and waits until it leads.</summary>
    public StressMember(Round round, IWorld world)
    {
        _round = round;
        var options = new MemberOptions
        {
            Name = "a",
            DataDirectory = "/data",
            InitialCluster = "a=http://127.0.0.1:2380",
            PeerUrls = ["http://127.0.0.1:2380"],
            ClientUrls = ["http://127.0.0.1:2379"],
            WalSegmentBytes = 16 << 10,
            BackendBatchInterval = TimeSpan.FromMilliseconds(round.Random.Next(1, 30)),

            // Frequent ticks make turns of the Raft loop overlap with other work, and rare ones hide no lost wake-up.
            HeartbeatInterval = TimeSpan.FromMilliseconds(round.Random.GetItems([1, 5, 60_000], 1)[0]),

            // The timeout of requests follows from this one, and must not expire on a busy machine.
            ElectionTimeout = TimeSpan.FromMinutes(10),
        };
        var peers = new AbsentPeers();
        Member = MemberStart.OpenAsync(options, world, peers, peers, null, new(), NullLog.Instance).Result;
        _faulted = Member.Faulted.ContinueWith(fault => round.Fail(fault.Result), TaskScheduler.Default);
        round.Await("the member to start", new MemberStart(Member).RunAsync(default).Wait);
    }

    public EtcdMember Member { get; }

    /// <summary>Writes a key that no other thread writes, and checks that readers see it immediately.</summary>
    public void Put(string key)
    {
        var request = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8("value") };
        long revision = Finish(Member.Kv.PutAsync(default, new(request.ToByteArray()), origin: default));
        _round.Check(RevisionOf(key) == revision, "an acknowledged write is not visible");
    }

    /// <summary>Returns the revision of a key's last put, or 0 if the key does not exist.</summary>
    public long RevisionOf(string key) =>
        Member.Store.GetAt(Encoding.UTF8.GetBytes(key), Member.Store.CurrentRevision) is { } pair
            ? KeyValue.Parser.ParseFrom(pair).ModRevision
            : 0;

    /// <summary>Compacts the history, and waits until it is removed from the database.</summary>
    public void Compact(long revision) =>
        Finish(Member.Kv.CompactAsync(
            default, new(new CompactionRequest { Revision = revision, Physical = true }.ToByteArray())));

    public void Dispose()
    {
        _round.Await("the member to stop", Member.Stop);
        if (Member.Faulted.IsCompleted)
        {
            _faulted.Wait();
        }
    }

    private long Finish(ValueTask<ApplyResult> request)
    {
        ApplyResult result = request.AsTask().Result;
        result.Body?.Dispose();
        _round.Check(result.Error == EtcdError.None, $"a request failed with {result.Error}");
        return result.Revision;
    }
}
