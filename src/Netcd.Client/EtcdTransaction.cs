using Netcd.Client.Kv;
using Netcd.Protocol.Rpc;

namespace Netcd.Client;

/// <summary>
/// Builds a transaction, which has conditions and the operations that run if all of them hold. Without conditions, the
/// operations always run. You can pass it to <see cref="IEtcdClient.CommitAsync"/> again to repeat it, but adding to it
/// after a commit throws <see cref="InvalidOperationException"/>. Not thread-safe.
/// </summary>
/// <example>
/// <code>
/// var transfer = new EtcdTransaction().IfRevision("a", a.Revision).IfRevision("b", b.Revision).Put("a", "90").Put("b", "110");
/// if (!(await etcd.CommitAsync(transfer)).Succeeded) { /* somebody was quicker */ }
/// </code>
/// </example>
public sealed class EtcdTransaction
{
    /// <summary>The underlying request, for features that have no method here.</summary>
    public TxnRequest Request { get; } = new();

    internal bool IsCommitted { get; set; }

    private TxnRequest Uncommitted => !IsCommitted ? Request : throw new InvalidOperationException(
        "This transaction has been committed, so another commit would repeat its earlier operations. Create a new "
        + "EtcdTransaction.");

    /// <summary>Requires that the key does not exist.</summary>
    public EtcdTransaction IfMissing(EtcdBytes key) => If(Condition.Missing(key));

    /// <summary>Requires that the key exists.</summary>
    public EtcdTransaction IfExists(EtcdBytes key) => If(Condition.Exists(key));

    /// <summary>
    /// Requires that the key was last changed at this revision. Revision 0 requires that it does not exist.
    /// </summary>
    public EtcdTransaction IfRevision(EtcdBytes key, long revision) => If(Condition.Unchanged(key, revision));

    /// <summary>
    /// Requires that the key exists and was created at this revision. Pass the key and revision of a held lock or a
    /// leadership to make the transaction fail once that lock or leadership is lost.
    /// </summary>
    public EtcdTransaction IfCreatedAt(EtcdBytes key, long revision) =>
        // etcd compares a missing key as revision 0. No key has a negative revision.
        If(Condition.CreateRevision(key, Compare.Types.CompareResult.Equal, revision > 0 ? revision : -1));

    /// <summary>Requires that the key has this value.</summary>
    public EtcdTransaction IfValue(EtcdBytes key, EtcdBytes value) => If(Condition.Value(key, Compare.Types.CompareResult.Equal, value));

    /// <summary>Adds any condition, for example from <see cref="Condition"/>.</summary>
    public EtcdTransaction If(Compare condition)
    {
        Uncommitted.Compare.Add(condition);
        return this;
    }

    /// <summary>Stores a value.</summary>
    public EtcdTransaction Put(EtcdBytes key, EtcdBytes value, long leaseId = 0) => Then(Operation.Put(key, value, leaseId));

    /// <summary>Deletes keys.</summary>
    public EtcdTransaction Delete(KeyRange range) => Then(Operation.Delete(range));

    /// <summary>Reads keys. The entries are returned in <see cref="EtcdTransactionResult.Reads"/>.</summary>
    public EtcdTransaction Get(KeyRange range) => Then(Operation.Get(range));

    /// <summary>Reads keys if a condition fails.</summary>
    public EtcdTransaction ElseGet(KeyRange range)
    {
        Uncommitted.Failure.Add(Operation.Get(range));
        return this;
    }

    /// <summary>Stores a value if a condition fails.</summary>
    public EtcdTransaction ElsePut(EtcdBytes key, EtcdBytes value, long leaseId = 0)
    {
        Uncommitted.Failure.Add(Operation.Put(key, value, leaseId));
        return this;
    }

    /// <summary>Adds any operation, for example from <see cref="Operation"/>.</summary>
    public EtcdTransaction Then(RequestOp operation)
    {
        Uncommitted.Success.Add(operation);
        return this;
    }
}
