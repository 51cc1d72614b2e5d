using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.Protocol.Auth;

namespace Netcd.Diagnosis.Checks;

/// <summary>
/// What a viewer may do. The console uses this to request only permitted keys, because every denied request appears
/// in the audit log. The server still checks each request. Immutable.
/// </summary>
internal sealed class KeyAccess
{
    /// <summary>Orders keys as etcd does.</summary>
    public static readonly Comparer<ByteString> KeyOrder =
        Comparer<ByteString>.Create(static (a, b) => a.Span.SequenceCompareTo(b.Span));

    /// <summary>The readable keys as sorted ranges that do not touch. A null end means the end of all keys.</summary>
    private readonly List<(ByteString Start, ByteString? End)> _readable;

    /// <summary>Creates the access that a set of permissions grants.</summary>
    public KeyAccess(IReadOnlyList<Permission> permissions)
    {
        Grants = RangesWithout(Permission.Types.Type.Write, permissions);
        _readable = Merge(Grants);
        Writable = Merge(RangesWithout(Permission.Types.Type.Read, permissions));
    }

    /// <summary>The access of everyone while authentication is disabled.</summary>
    public static KeyAccess Open { get; } = new(Everything) { IsAuthEnabled = false, IsRoot = true };

    /// <summary>The access of a user with the root role.</summary>
    public static KeyAccess Root { get; } = new(Everything) { IsRoot = true };

    /// <summary>The access of a viewer whose roles cannot be read. Every request goes to the server as it is.</summary>
    public static KeyAccess Unknown { get; } = new(Everything);

    /// <summary>The access of a viewer who has to sign in.</summary>
    public static KeyAccess Anonymous { get; } = new([]) { NeedsLogin = true };

    /// <summary>Whether the cluster authenticates users.</summary>
    public bool IsAuthEnabled { get; private init; } = true;

    /// <summary>Whether the viewer has no valid user although the cluster requires one.</summary>
    public bool NeedsLogin { get; private init; }

    /// <summary>Whether the viewer may see other users and their requests.</summary>
    public bool IsRoot { get; private init; }

    /// <summary>Whether the viewer may write at least one key.</summary>
    public bool CanWrite => Writable.Count > 0;

    /// <summary>The writable keys as sorted ranges that do not touch. A null end means the end of all keys.</summary>
    public IReadOnlyList<(ByteString Start, ByteString? End)> Writable { get; }

    /// <summary>The ranges that may be read, as they were granted, ordered by their first key.</summary>
    public IReadOnlyList<KeyRange> Grants { get; }

    private static Permission[] Everything =>
        [new() { PermType = Permission.Types.Type.Readwrite, Key = KeyRange.All.Start, RangeEnd = KeyRange.All.End }];

    /// <summary>Returns whether all keys of a range may be read.</summary>
    public bool Covers(KeyRange range) => Within(range) is [var part] && BoundsOf(part) == BoundsOf(range);

    /// <summary>Returns the readable parts of a range in key order.</summary>
    public IReadOnlyList<KeyRange> Within(KeyRange range)
    {
        (ByteString from, ByteString? to) = BoundsOf(range);
        return
        [
            .. _readable
                .Select(r => (
                    Start: KeyOrder.Compare(r.Start, from) > 0 ? r.Start : from,
                    End: EndsBefore(r.End, to) ? r.End : to))
                .Where(static part => EndsBefore(part.Start, part.End))
                .Select(static part => new KeyRange(part.Start, part.End ?? KeyRange.All.End.Bytes)),
        ];
    }

    /// <summary>
    /// Returns the ranges to request for a prefix. A prefix that is entirely forbidden is returned as it is, so that
    /// the server denies and records the attempt.
    /// </summary>
    public IReadOnlyList<KeyRange> RangesOf(ByteString prefix) =>
        Within(KeyRange.Prefix(prefix)) is var parts && (parts.Count > 0 || (prefix.IsEmpty && !NeedsLogin))
            ? parts
            : [KeyRange.Prefix(prefix)];

    private static KeyRange[] RangesWithout(Permission.Types.Type type, IReadOnlyList<Permission> permissions) =>
    [
        .. permissions.Where(p => p.PermType != type)
            .OrderBy(static p => p.Key, KeyOrder).Select(static p => new KeyRange(p.Key, p.RangeEnd)).Distinct(),
    ];

    private static List<(ByteString Start, ByteString? End)> Merge(IReadOnlyList<KeyRange> sorted)
    {
        List<(ByteString Start, ByteString? End)> merged = [];
        foreach ((ByteString start, ByteString? end) in sorted.Select(BoundsOf))
        {
            if (merged is not [.., var last] || (last.End is not null && KeyOrder.Compare(last.End, start) < 0))
            {
                merged.Add((start, end));
            }
            else if (EndsBefore(last.End, end))
            {
                merged[^1] = (last.Start, end);
            }
        }

        return merged;
    }

    private static bool EndsBefore(ByteString? a, ByteString? b) =>
        a is not null && (b is null || KeyOrder.Compare(a, b) < 0);

    private static (ByteString Start, ByteString? End) BoundsOf(KeyRange range) => range.End.Bytes.Span switch
    {
        [] => (range.Start, ByteString.CopyFrom([.. range.Start.Bytes.Span, 0])),
        [0] => (range.Start, null),
        _ => (range.Start, range.End.Bytes),
    };
}
