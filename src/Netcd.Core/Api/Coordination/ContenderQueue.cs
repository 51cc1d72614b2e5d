using System.Globalization;
using Google.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Api.Coordination;

/// <summary>
/// The keys of the contenders for one name, in the order of their create revisions. etcd's clients use the same keys,
/// so they all wait in one queue.
/// </summary>
internal sealed class ContenderQueue
{
    private readonly ByteString _prefix;

    /// <summary>The contenders for a name.</summary>
    public ContenderQueue(ByteString name) => _prefix = ByteString.CopyFrom([.. name.Span, (byte)'/']);

    /// <summary>The key of the contender with a lease.</summary>
    public ByteString KeyOf(long lease)
    {
        string number = lease < 0
            ? "-" + ((ulong)-lease).ToString("x", CultureInfo.InvariantCulture)
            : lease.ToString("x", CultureInfo.InvariantCulture);
        return ByteString.CopyFrom([.. _prefix.Span, .. System.Text.Encoding.ASCII.GetBytes(number)]);
    }

    /// <summary>Reads the first key.</summary>
    public RangeRequest First() => new()
    {
        Key = _prefix,
        RangeEnd = End(),
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = RangeRequest.Types.SortOrder.Ascend,
        Limit = 1,
    };

    /// <summary>Watches the keys of all contenders.</summary>
    public WatchCreateRequest WatchAll(long fromRevision) =>
        new() { Key = _prefix, RangeEnd = End(), StartRevision = fromRevision };

    /// <summary>Reads the newest key that was created before a revision.</summary>
    public RangeRequest LastBefore(long revision) => new()
    {
        Key = _prefix,
        RangeEnd = End(),
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = RangeRequest.Types.SortOrder.Descend,
        Limit = 1,
        MaxCreateRevision = revision - 1,
    };

    // The prefix ends with '/', so the key behind all of its keys ends with the next character.
    private ByteString End() => ByteString.CopyFrom([.. _prefix.Span[..^1], (byte)('/' + 1)]);
}
