using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>Classifies transactions to decide how they are executed.</summary>
internal static class TxnFacts
{
    /// <summary>
    /// Returns whether both branches contain only ranges. Such a transaction does not go through the Raft log.
    /// </summary>
    public static bool IsReadOnly(in TxnRequestView request) => OnlyRanges(request.Success) && OnlyRanges(request.Failure);

    /// <summary>
    /// Returns whether a read-only transaction may be served from local state, because it has no linearizable range.
    /// </summary>
    public static bool IsSerializable(in TxnRequestView request) => OnlySerializable(request.Success) && OnlySerializable(request.Failure);

    private static bool OnlyRanges(RequestOpEnumerator operations)
    {
        foreach (var operation in operations)
        {
            if (operation.Kind != RequestOpKind.Range)
            {
                return false;
            }
        }

        return true;
    }

    private static bool OnlySerializable(RequestOpEnumerator operations)
    {
        foreach (var operation in operations)
        {
            if (operation.Kind != RequestOpKind.Range || !operation.Range.Serializable)
            {
                return false;
            }
        }

        return true;
    }
}
