using System.Buffers;
using System.Text;
using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Stores;
using Netcd.Core.Host;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.World;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

/// <summary>A simulated single-member cluster that backs up. Every instance has the same cluster ID.</summary>
internal sealed class RecordedMember
{
    private readonly SimSchedule _time = new(1);
    private readonly IBackupStore _store;
    private BackupRecorder? _recorder;
    private MetricRegistry _metrics = new();

    public RecordedMember(IBackupStore store, TimeSpan calendarOffset = default, bool servesV2 = false)
    {
        _store = store;
        ReleaseMix releases = servesV2 ? ReleaseMix.Draw(new(1), 1, servesV2, changes: false) : ReleaseMix.Own;
        var cluster = new SimCluster(_time, new ClusterSettings { Members = 1, Releases = releases }, new(_time, null));
        Machine = cluster.Machines[0];
        Machine.CalendarOffset = calendarOffset;
        cluster.StartAll();
        Until(cluster.AllHaveVotes);
    }

    public SimMachine Machine { get; }

    public RecordingLog Log { get; } = new();

    public BackupStatus Status => _recorder!.Status;

    public bool IsUpToDate => !Status.IsFailing && Status.Revision == Machine.Member!.Store.CurrentRevision;

    public string Metrics
    {
        get
        {
            var page = new ArrayBufferWriter<byte>();
            PrometheusText.Write(_metrics, page);
            return Encoding.UTF8.GetString(page.WrittenSpan);
        }
    }

    public Chain[] Chains => Chain.AllIn(_store);

    /// <summary>Starts a recorder. With <paramref name="readKey"/>, it also proves its backup.</summary>
    public void Record(BackupSchedule schedule, bool waits = true, Func<BackupKey>? readKey = null)
    {
        var archive = new BackupArchive(_store, readKey?.Invoke() ?? BackupKey.None);
        schedule = readKey is null ? schedule with { ProofInterval = TimeSpan.Zero } : schedule;
        var source = new MemberBackupSource(Machine.Member!);
        _recorder = new(source, archive, schedule, Machine.Process!, _metrics = new MetricRegistry(), Log)
        {
            ReadKey = readKey ?? (() => BackupKey.None),
            OpenStore = () => _store,
        };
        Machine.Process!.After(TimeSpan.Zero, _recorder.Start);
        Until(() => !waits || IsUpToDate);
    }

    public void StopRecording()
    {
        Task? stopping = null;
        Machine.Process!.After(TimeSpan.Zero, () => stopping = _recorder!.StopAsync());
        Until(() => stopping is { IsCompletedSuccessfully: true });
    }

    public void Put(string value) => Put(ByteString.CopyFromUtf8(value));

    public void Put(ByteString value, string key = "k")
    {
        long before = Machine.Member!.Store.CurrentRevision;
        byte[] request = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = value }.ToByteArray();
        Machine.Process!.After(TimeSpan.Zero, () => _ = Machine.Member.Kv.PutAsync(default, new(request), default));
        Until(() => Machine.Member.Store.CurrentRevision > before);
    }

    public void Compact()
    {
        byte[] request = new CompactionRequest { Revision = Machine.Member!.Store.CurrentRevision, Physical = true }
            .ToByteArray();
        Task? compacting = null;
        Machine.Process!.After(
            TimeSpan.Zero, () => compacting = Machine.Member.Kv.CompactAsync(default, new(request)).AsTask());
        Until(() => compacting is { IsCompletedSuccessfully: true });
    }

    /// <summary>Runs a call in the member's process, and waits for its end.</summary>
    public void Call(Func<EtcdMember, Task> call)
    {
        Task? running = null;
        Machine.Process!.After(TimeSpan.Zero, () => running = call(Machine.Member!));
        Until(() => running is { IsCompletedSuccessfully: true });
    }

    public void Save(string value)
    {
        Put(value);
        Until(() => IsUpToDate);
    }

    /// <summary>Fails if the condition does not hold within a simulated minute.</summary>
    public void Until(Func<bool> condition) =>
        Assert.True(_time.TryRun(condition, TimeSpan.FromMinutes(1)), Log.ToString());

    public void Pass(int seconds) => _time.TryRun(static () => false, TimeSpan.FromSeconds(seconds));
}
