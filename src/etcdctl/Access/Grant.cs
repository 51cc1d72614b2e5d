using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Checks;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Auth;

namespace Netcd.Etcdctl.Access;

/// <summary>One permission of a role.</summary>
internal readonly record struct Grant(KeyRange Range, Operations Allowed)
{
    /// <summary>The operations as the API names them.</summary>
    public Permission.Types.Type Type => Allowed switch
    {
        Operations.Read => Permission.Types.Type.Read,
        Operations.Write => Permission.Types.Type.Write,
        _ => Permission.Types.Type.Readwrite,
    };

    /// <summary>The operations as a file names them.</summary>
    public string Access => Allowed.ToString().ToLowerInvariant();

    /// <summary>The fields with which a file describes the range.</summary>
    public (string Name, ByteString Value)[] Fields =>
        Range.End.Length == 0 ? [("key", Range.Start)]
        : Range == KeyRange.All ? [("prefix", ByteString.Empty)]
        : Range == KeyRange.Prefix(Range.Start) ? [("prefix", Range.Start)]
        : Range == KeyRange.From(Range.Start) ? [("from", Range.Start)]
        : [("from", Range.Start), ("to", Range.End)];

    /// <summary>Converts a permission of the API.</summary>
    public static Grant Of(Permission permission) => new(
        new KeyRange(permission.Key, permission.RangeEnd),
        permission.PermType switch
        {
            Permission.Types.Type.Read => Operations.Read,
            Permission.Types.Type.Write => Operations.Write,
            _ => Operations.ReadWrite,
        });

    /// <summary>Combines the permissions that have the same range, and sorts them by their ranges.</summary>
    public static Grant[] Merge(IEnumerable<Grant> grants) =>
    [
        .. grants.GroupBy(static grant => grant.Range, static grant => grant.Allowed)
            .Select(static same => new Grant(same.Key, same.Aggregate(static (all, one) => all | one)))
            .OrderBy(static grant => grant.Range.Start.Bytes, KeyAccess.KeyOrder)
            .ThenBy(static grant => grant.Range.End.Bytes, KeyAccess.KeyOrder),
    ];

    /// <summary>Returns a printable description, such as <c>read prefix "/app/"</c>.</summary>
    public override string ToString() =>
        Access + string.Concat(Fields.Select(static part => $" {part.Name} {GoQuote.Quote(part.Value.Span)}"));
}
