using System.Buffers;
using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Bench.Interfaces;
using Netcd.Core.State.Backend;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.Bench.Limits;

/// <summary>Undoes a deletion of the last hour from a week and from a day of backups in a slow bucket.</summary>
/// <remarks>
/// The backup is written here, because a member would need a week. It has a file with one change for every five
/// seconds and a daily full copy, the last of which is two hours old.
/// </remarks>
internal static class RecentUndelete
{
    private const int ChangesPerDay = 17_280;
    private const int ChangesPerHour = ChangesPerDay / 24;
    private const int DelayMilliseconds = 30;

    private static readonly ByteString Deleted = ByteString.CopyFromUtf8("deleted");
    private static readonly ByteString Busy = ByteString.CopyFromUtf8("busy");

    public static async Task RunAsync(BenchOptions options, LimitsTable table)
    {
        (double Seconds, double Requests)[] day = await MeasureAsync(options, 1), week = await MeasureAsync(options, 7);
        foreach ((int i, string name) in ((int, string)[])[(0, "undelete --since 1h"), (1, "undelete of a key")])
        {
            string row = $"{name} from a week of backups in S3";
            table.Compare($"{row}: seconds, beside a day", week[i].Seconds, day[i].Seconds, most: 2);
            table.Compare($"{row}: requests, beside a day", week[i].Requests, day[i].Requests, most: 2);
            table.Compare(
                $"{row}: seconds, beside one request at a time", week[i].Seconds,
                week[i].Requests * DelayMilliseconds / 1000, most: 0.5);
        }
    }

    private static async Task<(double Seconds, double Requests)[]> MeasureAsync(BenchOptions options, int days)
    {
        using var files = new TempFolder();
        await using ServerUnderTest server = await ServerUnderTest.StartAsync(options.Netcd);
        string[] etcdctl = [$"{Path.GetDirectoryName(options.Netcd)}/etcdctl", $"--endpoints={server.EndPoint}"];
        await RecordAsync(server, etcdctl, files, days * ChangesPerDay);
        using var bucket = new DelayedBucket(files["backup"], TimeSpan.FromMilliseconds(DelayMilliseconds));
        string[] undelete =
        [
            .. bucket.Environment,
            .. etcdctl, "undelete", Deleted.ToStringUtf8(), "--dry-run", "--backup=s3://bucket",
        ];
        return [await TimeAsync([.. undelete, "--prefix", "--since=1h"]), await TimeAsync(undelete)];

        async Task<(double, double)> TimeAsync(string[] command)
        {
            int before = bucket.Requests;
            Cost cost = await ToolMeter.RunAsync(options.Rounds, _ => command);
            return (cost.Elapsed.TotalSeconds / options.Rounds, (bucket.Requests - before) / (options.Rounds + 1.0));
        }
    }

    /// <summary>Brings the server to a revision, and writes the backup that it would have made.</summary>
    private static async Task RecordAsync(ServerUnderTest server, string[] etcdctl, TempFolder files, int last)
    {
        using var channel = new RpcChannel(server.EndPoint);
        PutResponse first = await channel.UnaryAsync(
            "/etcdserverpb.KV/Put", new PutRequest { Key = Deleted, Value = Deleted }, PutResponse.Parser);
        int deletion = last - (ChangesPerHour / 2);
        int[] copies =
            [2, .. Enumerable.Range(3, last - 2).Where(r => (last - r) % ChangesPerDay == 2 * ChangesPerHour)];
        int reached = 2;
        foreach (int stop in (int[])[.. copies, deletion - 1, last])
        {
            byte[] put = new PutRequest { Key = Busy }.ToByteArray();
            if (stop > reached)
            {
                await ClosedLoop.RunAsync(server, "KV/Put", 4, 64, stop - reached, _ => put);
            }

            await ToolMeter.RunToEndAsync([.. etcdctl, "compact", "--physical", $"{stop}"]);
            await ToolMeter.RunToEndAsync([.. etcdctl, "defrag"]);
            await ToolMeter.RunToEndAsync(stop == deletion - 1
                ? [.. etcdctl, "del", Deleted.ToStringUtf8()]
                : [.. etcdctl, "snapshot", "save", files[$"{stop}"]]);
            reached = stop == deletion - 1 ? deletion : stop;
        }

        var archive = new BackupArchive(new FolderStore(new LocalDisk(), files["backup"]), BackupKey.None);
        DateTimeOffset end = DateTimeOffset.UtcNow;
        var timeline = new TimelineId(1, "abcd00", first.Header.ClusterId, 0, TimeOf(2));
        byte[] salt = new byte[BackupArchive.SaltBytes];
        foreach (int revision in copies)
        {
            // A snapshot ends with its checksum.
            byte[] database = (await File.ReadAllBytesAsync(files[$"{revision}"]))[..^32];
            var copy = new FullCopy(revision, revision, TimeOf(revision), database.Length);
            archive.Write(timeline.PathOf(copy.Name), salt, [database]);
        }

        Parallel.For(3, last + 1, new() { MaxDegreeOfParallelism = 16 }, revision => archive.Write(
            timeline.PathOf(new Segment(revision - 1, revision, revision, TimeOf(revision - 1), TimeOf(revision)).Name),
            salt, [ChangeAt(revision, deletion, TimeOf(revision))]));

        DateTimeOffset TimeOf(int revision) => end - (TimeSpan.FromDays(1) / ChangesPerDay * (last - revision));
    }

    private static ReadOnlyMemory<byte> ChangeAt(int revision, int deletion, DateTimeOffset time)
    {
        long version = revision - (revision > deletion ? 3 : 2);
        KeyValue pair = revision == deletion
            ? new() { Key = Deleted }
            : new() { Key = Busy, CreateRevision = 3, ModRevision = revision, Version = version };
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLength];
        key = key[..RevisionKey.Write(key, new Revision(revision, 0), isTombstone: revision == deletion)];
        (ArrayBufferWriter<byte> writes, ArrayBufferWriter<byte> block) = (new(), new());
        ChangeRecord.AppendWrite(writes, BucketId.Key, key, pair.ToByteArray(), isDelete: false);
        new ChangeRecord(revision, revision, time, writes.WrittenMemory).AppendTo(block);
        return block.WrittenMemory;
    }
}
