using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;

namespace Netcd.Simulation.Verification;

/// <summary>
/// The order of revisions respects time: what begins after something was answered does not stand before it. Serializable reads
/// may look back, but on one running member never further than it showed before.
/// </summary>
internal sealed class RealTimeCheck(IReadOnlyList<Operation> record, Violations violations)
{
    public void Run()
    {
        Check(record.Where(o => !o.IsSerializable), "linearizable");
        foreach (IGrouping<(string, int), Operation> member in record
            .Where(static o => o.IsSerializable && o.Member.Incarnation != Operation.UnknownIncarnation)
            .GroupBy(static o => o.Member))
        {
            Check(member, "monotone serializable reads");
        }

        CheckErrors();
    }

    private void Check(IEnumerable<Operation> operations, string promise)
    {
        Operation[] answered = [.. operations.Where(o => o.Succeeded && o.Answer.Revision > 0)];
        Operation[] byReturn = [.. answered.OrderBy(o => o.Returned)];
        Operation? newest = null;
        int returned = 0;
        foreach (Operation operation in answered.OrderBy(o => o.Invoked))
        {
            for (; returned < byReturn.Length && byReturn[returned].Returned < operation.Invoked; returned++)
            {
                newest = newest is null || byReturn[returned].Answer.Revision > newest.Answer.Revision ? byReturn[returned] : newest;
            }

            long least = newest is null ? 0 : newest.Answer.Revision + (operation.Kind == OperationKind.Put ? 1 : 0);
            if (operation.Answer.Revision < least)
            {
                violations.Add(promise, $"{operation} stands before {newest}, which was answered earlier");
            }
        }
    }

    /// <summary>Checks the outcome of reads at a given revision, alone or inside a transaction.</summary>
    private void CheckErrors()
    {
        foreach (Operation operation in record.Where(static o => o.Status == CallStatus.Answered))
        {
            long[] wanted = [.. RevisionsRead(operation.Request, operation.Answer.Body as TxnResponse)];
            if (wanted.Length > 0)
            {
                CheckErrors(operation, wanted.Min(), wanted.Max());
            }
        }
    }

    private void CheckErrors(Operation operation, long oldest, long newest)
    {
        if (operation.Answer.Error == EtcdError.Compacted && !record.Any(o =>
            o.Request is CompactionRequest c && c.Revision > oldest && o.Invoked < operation.Returned))
        {
            violations.Add("compaction", $"{operation}: nobody asked for such a compaction");
        }

        if (operation.Succeeded && newest > operation.Answer.Revision)
        {
            violations.Add("linearizable read", $"{operation} reads the future revision {newest}");
        }

        if (operation.IsSerializable)
        {
            return;
        }

        IEnumerable<Operation> earlier = record.Where(o => o.Succeeded && o.Returned < operation.Invoked);
        if (operation.Answer.Error == EtcdError.FutureRevision
            && earlier.FirstOrDefault(o => o.Answer.Revision >= newest) is { } known)
        {
            violations.Add("linearizable", $"{operation}: {known} had shown that revision");
        }

        if (operation.Succeeded
            && earlier.FirstOrDefault(o => o.Request is CompactionRequest c && c.Revision > oldest) is { } compacted)
        {
            violations.Add("compaction", $"{operation} reads what {compacted} removed");
        }
    }

    /// <summary>Returns the revisions that a request names. A response limits them to the branches that ran.</summary>
    private static IEnumerable<long> RevisionsRead(object? request, TxnResponse? response) => request switch
    {
        RangeRequest { Revision: > 0 } range => [range.Revision],
        TxnRequest txn => (response is null ? txn.Success.Concat(txn.Failure)
                : response.Succeeded ? txn.Success : txn.Failure)
            .SelectMany((part, i) => RevisionsRead(
                (object?)part.RequestRange ?? part.RequestTxn, response?.Responses.ElementAtOrDefault(i)?.ResponseTxn)),
        _ => [],
    };
}
