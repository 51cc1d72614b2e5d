using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Is notified when writes to the WAL have become durable. The Raft loop implements it.</summary>
internal interface ILogObserver
{
    /// <summary>
    /// Reports that the content of a storage-append message is durable. It is called on the WAL loop, in order.
    /// </summary>
    void OnPersisted(in Message append);
}
