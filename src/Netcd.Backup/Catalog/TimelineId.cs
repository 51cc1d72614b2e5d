using System.Globalization;
using Netcd.Backup.Stores;
using Netcd.Core.State.Membership;

namespace Netcd.Backup.Catalog;

/// <summary>The folder of one unbroken recording.</summary>
/// <param name="Number">Greater than that of every timeline that was there when it began: an order that needs no clock.</param>
/// <param name="Tag">Four random digits, which keep timelines apart that begin together, and the generation.</param>
/// <param name="ClusterId">The cluster.</param>
/// <param name="MemberId">The member that recorded; 0 for a client.</param>
/// <param name="Began">When.</param>
internal sealed record TimelineId(long Number, string Tag, ulong ClusterId, ulong MemberId, DateTimeOffset Began)
{
    private const int RandomDigits = 4;
    private const int EpochUnit = 0x10000;

    /// <summary>What operators call it.</summary>
    public string Name => $"{Number}-{Tag}";

    /// <summary>Name of the folder.</summary>
    public string Folder => $"{Name}-{MemberIds.ToText(ClusterId)}-{MemberIds.ToText(MemberId)}-{BackupTime.ToName(Began)}";

    /// <summary>The generation of its <see cref="History"/>, or null if an earlier release recorded it.</summary>
    internal int? Generation => Counters % EpochUnit;

    /// <summary>Counts the gaps that may have hidden a restore. Release 0.6 expires nothing across one.</summary>
    internal int Epoch => Counters / EpochUnit ?? 0;

    private int? Counters =>
        Tag.Length > RandomDigits && int.TryParse(Tag[RandomDigits..], NumberStyles.HexNumber, null, out int counters)
            ? counters
            : null;

    /// <summary>The timelines of a store, the oldest first. Other folders are passed over.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    public static TimelineId[] AllIn(IBackupStore store) => [.. store.List("").Select(Parse).OfType<TimelineId>().OrderBy(static id => (id.Number, id.Began))];

    /// <summary>The name in the store of one of its files.</summary>
    public string PathOf(string file) => $"{Folder}/{file}";

    /// <summary>Makes a tag. A release without epochs reads a later epoch as a later generation.</summary>
    internal static string TagOf(byte[] random, int generation, int epoch) =>
        $"{Convert.ToHexStringLower(random)}{(epoch * EpochUnit) + generation:x2}";

    private static TimelineId? Parse(string folder) =>
        folder.Split('-') is [_, var tag, _, _, _] parts && long.TryParse(parts[0], out long number) && tag.All(char.IsAsciiHexDigit)
        && MemberIds.TryParse(parts[2], out ulong cluster) && MemberIds.TryParse(parts[3], out ulong member) && BackupTime.TryParseName(parts[4], out DateTimeOffset began)
            ? new(number, tag, cluster, member, began)
            : null;
}
