using System.Text;
using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Tests.Bootstrap;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.World;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Clusters;

/// <summary>One member of a <see cref="TestCluster"/>: can be killed, stopped and started again on its disk.</summary>
internal sealed class TestMember(MemberOptions options, TestCluster cluster)
{
    private SimWorld? _world;
    private Task? _opening;
    private Task? _announced;

    public MemberOptions Options { get; set; } = options;

    /// <summary>Rare branches of the product that it takes from its next start on.</summary>
    public RareBranches? Branches { get; set; }

    /// <summary>How wrong its date is from its next start on.</summary>
    public TimeSpan CalendarOffset { get; set; }

    /// <summary>Its files; replace it only while the member is down.</summary>
    public MemoryDisk Disk { get; set; } = new();

    /// <summary>A wrapper of <see cref="Disk"/> that the member uses from its next start on, or null.</summary>
    public MeteredDisk? Meter { get; set; }

    /// <summary>A loop whose turns come late, and by how much. "disk" names all loops that write.</summary>
    public (string Name, TimeSpan Delay) SlowLoop { get; set; }

    public TestSupport.RecordingLog Log { get; } = new();

    public EtcdMember? Member { get; private set; }

    /// <summary>The markers that its disk has now.</summary>
    public Markers Markers => new(Disk, Options.DataDirectory, Options.WalPath);

    public TimeProvider Clock => _world!.Clock;

    public string Url => Options.PeerUrls[0];

    public ulong Id => Member!.MemberId;

    public bool IsRunning => Member is not null && !_world!.IsKilled;

    public bool IsAnnounced => _announced?.IsCompletedSuccessfully == true && Member!.State.HasPublished;

    /// <summary>Why it could not start; null while it has not failed.</summary>
    public Exception? StartError => _opening?.Exception?.InnerException;

    /// <summary>Whether to run the initial corruption check before the log is replayed, as the server does.</summary>
    public bool ChecksAtStart { get; set; }

    /// <summary>What a guard has objected to after the files were opened, or null.</summary>
    public string? DifferenceAtStart { get; private set; }

    public void Start()
    {
        _world = new SimWorld(cluster.Schedule, Disk, Meter)
        {
            RareBranches = Branches,
            CalendarOffset = CalendarOffset,
            TurnDelay = (loop, blocks) => loop == SlowLoop.Name || (blocks && SlowLoop.Name == "disk")
                ? SlowLoop.Delay
                : TimeSpan.Zero,
        };
        Member = null;
        _announced = null;
        cluster.Schedule.Add(TimeSpan.Zero, () => _opening = OpenAsync(_world));
    }

    /// <summary>Ends the process at once; the disk loses, tears or keeps what was not synced.</summary>
    public void Crash()
    {
        _world!.Kill();
        cluster.Network.Detach(Url);
        Disk.Crash(cluster.Schedule.Random);
    }

    /// <summary>Ends the process immediately. The operating system keeps what was written.</summary>
    public void Kill()
    {
        _world!.Kill();
        cluster.Network.Detach(Url);
        Disk.Kill();
    }

    public void Stop()
    {
        Member!.Stop();
        _world!.Kill();
    }

    public async Task<EtcdError> PutAsync(string key, string value) =>
        (await Member!.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value) }.ToByteArray())).Error;

    /// <summary>A linearizable read.</summary>
    public async Task<string?> GetAsync(string key)
    {
        EtcdError error = await Member!.Kv.ReadBarrierAsync();
        return error == EtcdError.None ? Local(key) : error.Message();
    }

    /// <summary>The value of a key in local state, null when there is none.</summary>
    public string? Local(string key) =>
        Member!.Store.GetAt(Encoding.UTF8.GetBytes(key), Member.Store.CurrentRevision) is { } pair
            ? Protocol.Mvcc.KeyValue.Parser.ParseFrom(pair).Value.ToStringUtf8()
            : null;

    /// <summary>Changes the stored value of a key behind the back of the stopped member; both values have one byte.</summary>
    public void RewriteValue(string key, string value)
    {
        using BoltDatabase database = BoltDatabase.Open(Disk, Options.DataDirectory + "/member/snap/db", new BoltOptions(), NullLog.Instance);
        using WriteTransaction write = database.BeginWrite();
        WriteBucket bucket = write.GetOrCreateBucket("key"u8);
        var found = new List<(byte[] Revision, Protocol.Mvcc.KeyValue Pair)>();
        bucket.ForEach((revision, pair, _) =>
        {
            found.Add((revision.ToArray(), Protocol.Mvcc.KeyValue.Parser.ParseFrom(pair)));
            return true;
        });
        foreach ((byte[] revision, Protocol.Mvcc.KeyValue pair) in found.Where(f => f.Pair.Key.ToStringUtf8() == key))
        {
            pair.Value = ByteString.CopyFromUtf8(value);
            bucket.Put(revision, pair.ToByteArray());
        }

        write.Commit();
    }

    private async Task OpenAsync(SimWorld world)
    {
        var transport = new TestTransport(Url, cluster.Network, world);
        MemberOptions options = Options with { InitialCorruptCheck = ChecksAtStart };
        EtcdMember member = await StartPrediction.VerifyAsync(
            options, Disk, () => MemberStart.OpenAsync(options, world, transport, transport, null, new(), Log));
        DifferenceAtStart = null;
        Member = member.IsRepairing ? member : null;
        _announced = ServeAsync(member, world);
    }

    private async Task ServeAsync(EtcdMember member, SimWorld world)
    {
        try
        {
            await new MemberStart(member) { OnRunning = () => Member = member }.RunAsync(default);
        }
        catch (BootstrapException refusal)
        {
            DifferenceAtStart = refusal.Message;
        }

        Member = world == _world ? member : Member;
    }
}
