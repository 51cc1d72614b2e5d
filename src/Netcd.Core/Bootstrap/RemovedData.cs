using Netcd.Core.Membership;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Moves the data of a removed member to <c>DATA/removed</c>, so that <c>--auto-join</c> can give it a new ID. The data
/// is kept because it may be the last copy of a cluster, for example if the report of the removal came from a rival.
/// </summary>
internal sealed class RemovedData(IDisk disk, MemberOptions options, ILog log)
{
    private const string FileName = "removed";
    private const string KeepFileName = "keep";

    private readonly SideFile _mark = new(disk, options.DataDirectory, FileName);
    private readonly string _aside = options.DataDirectory + "/removed";

    /// <summary>The member ID whose data was moved aside and the members that it knew, or null.</summary>
    public LostDataVerdict? Earlier => LostDataVerdict.Read(new SideFile(disk, _aside, FileName));

    /// <summary>Records durably that the data belongs to a removed member, unless it knows no other member.</summary>
    public void Mark(WalMetadata owner, IEnumerable<Member> members)
    {
        string[] urls = [.. members.SelectMany(static member => member.PeerUrls).Except(options.PeerUrls)];
        if (urls.Length > 0)
        {
            new LostDataVerdict(owner, HasActed: false, urls).Write(_mark);
        }
    }

    /// <summary>Records durably, and logs, that the data may be the only copy of acknowledged writes.</summary>
    public void Keep(string reason)
    {
        new SideFile(disk, options.DataDirectory, KeepFileName).Write([reason]);
        ReportKept(options.DataDirectory, reason);
    }

    /// <summary>Moves marked data aside. It replaces the data of an earlier removal that need not be kept.</summary>
    /// <exception cref="BootstrapException">The WAL is in a directory of its own.</exception>
    public void MoveAside()
    {
        if (LostDataVerdict.Read(_mark) is not { } removal)
        {
            return;
        }

        string id = MemberIds.ToText(removal.Owner.NodeId);
        if (options.WalDirectory is { } wal)
        {
            throw new BootstrapException(
                $"member {id} was removed from its cluster. To join as a new member, move the contents of "
                + $"{options.DataDirectory} and {wal} elsewhere");
        }

        if (ReasonToKeepAside() is not null)
        {
            int number = Enumerable.Range(1, int.MaxValue).First(n => !disk.DirectoryExists($"{_aside}.{n}"));
            disk.Rename(_aside, $"{_aside}.{number}");
        }

        disk.DeleteDirectory(_aside);
        disk.CreateDurableDirectory(_aside);
        disk.Rename(options.DataDirectory + "/member", _aside + "/member");
        disk.SyncDirectory(_aside);
        disk.SyncDirectory(options.DataDirectory);
        string? reason = ReasonToKeepAside();
        log.Warn(
            "moved the data of a removed member aside"
            + (reason is null ? "; you can delete it once this member has joined again" : ""),
            [("removed-member-id", id), ("path", _aside)]);
        if (reason is not null)
        {
            ReportKept(_aside, reason);
        }
    }

    private string? ReasonToKeepAside() => new SideFile(disk, _aside, KeepFileName).Read().FirstOrDefault();

    private void ReportKept(string directory, string reason) => log.Error(
        $"keep the data of this removed member, because {reason}",
        [("path", directory), ("to-read-it", $"etcdutl recover {directory} --data-dir NEW")]);
}
