using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>The conditions of transactions, evaluated against the state before the transaction.</summary>
internal static class TxnCompares
{
    private const int OnValue = 3;
    private const int OnLease = 4;
    private const int LeavesPerStep = 2;

    /// <summary>
    /// Chooses the branch of a transaction and of each nested transaction in a chosen branch, in execution order.
    /// </summary>
    /// <returns>The number of conditions evaluated. Evaluation of a list stops at its first false condition.</returns>
    public static int Decide(in ReadState state, in TxnRequestView request, List<bool> path)
    {
        bool success = Hold(state, request, out int looks);
        path.Add(success);
        foreach (var operation in request.Branch(success))
        {
            if (operation.Kind == RequestOpKind.Txn)
            {
                looks += Decide(state, operation.Txn, path);
            }
        }

        return looks;
    }

    private static bool Hold(in ReadState state, in TxnRequestView request, out int looks)
    {
        looks = 0;
        foreach (var compare in request.Compares)
        {
            looks++;
            Progress progress = default;
            bool? holds = null;
            while (holds is null)
            {
                holds = Continue(state, compare, ref progress);
            }

            if (holds == false)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Checks the next few keys of a condition.</summary>
    /// <returns>Whether the condition holds, or null if more keys must be checked.</returns>
    public static bool? Continue(in ReadState state, in CompareView compare, ref Progress progress)
    {
        if (compare.RangeEnd.IsEmpty)
        {
            KeyAt key = state.IsWriter
                ? state.Index.FindNewest(compare.Key)
                : state.Index.Find(compare.Key, state.Revision);
            return key.Exists ? HoldsFor(state, compare, key) : HoldsForMissing(compare);
        }

        var found = new RevisionList(64);
        try
        {
            var rest = new KeyRange(progress.Next is null ? compare.Key : progress.Next, compare.RangeEnd);
            state.Index.CollectPart(rest, state.Revision, long.MaxValue, ref found, LeavesPerStep, out byte[]? next);
            progress = new Progress(next, progress.HasKeys || found.Count > 0);
            foreach (var revision in found.Items)
            {
                if (!HoldsFor(state, compare, new KeyAt(true, revision, IsNewest: false, 0, 0)))
                {
                    return false;
                }
            }

            return next is not null ? null : progress.HasKeys || HoldsForMissing(compare);
        }
        finally
        {
            found.Dispose();
        }
    }

    // As in etcd, comparing the value of a missing key is always false, whatever the operator and even against an empty
    // value.
    private static bool HoldsForMissing(in CompareView compare) =>
        compare.Target != OnValue && IsResult(compare.Result, compare.Target > OnLease || compare.Target < 0 ? 0 : 0L.CompareTo(compare.Operand));

    private static bool HoldsFor(in ReadState state, in CompareView compare, in KeyAt key)
    {
        int order = compare.Target switch
        {
            0 when key.IsNewest => key.Version.CompareTo(compare.Operand),
            0 => state.Decoded(key.Revision).Version.CompareTo(compare.Operand),
            1 when key.IsNewest => key.Created.CompareTo(compare.Operand),
            1 => state.Decoded(key.Revision).CreateRevision.CompareTo(compare.Operand),
            2 => key.Revision.Main.CompareTo(compare.Operand),
            OnValue => state.Decoded(key.Revision).Value.SequenceCompareTo(compare.ValueOperand),
            OnLease => state.Decoded(key.Revision).Lease.CompareTo(compare.Operand),
            _ => 0,
        };
        return IsResult(compare.Result, order);
    }

    private static bool IsResult(int result, int order) => result switch
    {
        0 => order == 0,
        1 => order > 0,
        2 => order < 0,
        3 => order != 0,
        _ => true,
    };

    /// <summary>How far a condition has been checked. The default value is its start.</summary>
    public readonly record struct Progress(byte[]? Next, bool HasKeys);
}
