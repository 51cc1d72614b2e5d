using System.Collections.Immutable;
using System.Globalization;
using Netcd.Core.State.Membership;
using Netcd.Storage.Disk;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// The content of <c>member/takeover</c>. The file stays after the takeover, because the logs of the lost members
/// conflict with this one, and a restart hears other members before it has replayed their removal.
/// </summary>
/// <param name="Lost">The members that this one ignores permanently, from all takeovers so far.</param>
/// <param name="Stage">What remains to be done.</param>
/// <param name="Revision">The revision at which <see cref="TakeoverStage.Skipping"/> continues.</param>
internal sealed record TakeoverRecord(ImmutableSortedSet<ulong> Lost, TakeoverStage Stage, long Revision = 0)
{
    /// <summary>The record of a member that has never taken part in a takeover.</summary>
    public static readonly TakeoverRecord None = new([], TakeoverStage.Fenced);

    /// <summary>Whether the log must be committed, and the lost members removed.</summary>
    public bool HasWon => Stage is TakeoverStage.Won or TakeoverStage.WonWithLoss;

    /// <summary>Returns the file in a data directory.</summary>
    public static SideFile FileIn(IDisk disk, string dataDirectory) => new(disk, dataDirectory, "takeover");

    /// <summary>Reads the file, which need not exist.</summary>
    /// <exception cref="BootstrapException">The file is damaged.</exception>
    public static TakeoverRecord Read(SideFile file) => file.Read() switch
    {
        [] => None,
        [var ids, var name, var number] when MemberIds.TryParseAll(ids, out ImmutableSortedSet<ulong> lost)
            && Enum.TryParse(name, out TakeoverStage stage) && stage.ToString() == name
            && long.TryParse(number, CultureInfo.InvariantCulture, out long revision) => new(lost, stage, revision),
        _ => throw new BootstrapException(
            $"{file.Path} is damaged. If `etcdctl member list` no longer shows the members that were lost, delete the "
            + "file; otherwise, replace this member"),
    };

    /// <summary>Writes the file durably.</summary>
    public void Write(SideFile file) =>
        file.Write([MemberIds.ToList(Lost), Stage.ToString(), Revision.ToString(CultureInfo.InvariantCulture)]);
}
