using Netcd.Protocol.Codec;

namespace Netcd.Core.Replication.Apply;

/// <summary>
/// Thrown when the log contains a request that this release cannot apply. Skipping it would make the members diverge.
/// </summary>
internal sealed class UnsupportedEntryException(InternalRequestKind kind)
    : Exception(
        $"the WAL contains a {kind} request, which this release of netcd cannot apply; start etcd 3.5 on this data "
        + "directory instead");
