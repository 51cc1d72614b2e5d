using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Records that a member was removed, so that <c>--auto-join</c> gives it a new ID at startup.</summary>
internal sealed class RemovalMark(IDisk disk, MemberOptions options, ILog log)
{
    private const string FileName = "removed";
    private const string KeepFileName = "keep";

    private readonly SideFile _mark = new(disk, options.DataDirectory, FileName);
    private readonly SetAsideData _aside = new(disk, options.DataDirectory, log);

    /// <summary>The member ID whose data was moved aside and the members that it knew, or null.</summary>
    public LostDataVerdict? Earlier => LostDataVerdict.Read(new SideFile(disk, _aside.Removed, FileName));

    /// <summary>Returns whether the member of a data directory has learned that others continued without it.</summary>
    public static bool IsIn(IDisk disk, string directory) =>
        new[] { FileName, KeepFileName }.Any(name => disk.FileExists(new SideFile(disk, directory, name).Path));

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
        log.Warn(
            $"keep the data of this removed member, because {reason}",
            [
                ("path", options.DataDirectory),
                ("to-read-it", $"etcdutl recover {ShellText.Path(options.DataDirectory)} --data-dir NEW"),
            ]);
    }

    /// <summary>Returns the record of the removal, or null.</summary>
    public LostDataVerdict? Read() => LostDataVerdict.Read(_mark);

    /// <summary>Moves the marked data aside.</summary>
    public void MoveAside(LostDataVerdict removal)
    {
        _aside.DeleteRedundant(removal.Owner);
        _aside.MoveMember(walDirectory: null);
    }
}
