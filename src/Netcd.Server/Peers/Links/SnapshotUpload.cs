using Netcd.Core.Replication.Peers;

namespace Netcd.Server.Peers.Links;

/// <summary>A database that a peer sends, in one request or in several. One owner at a time.</summary>
/// <param name="id">What the sender calls it; empty when it will not resume.</param>
/// <param name="incoming">Takes the bytes.</param>
internal sealed class SnapshotUpload(string id, IIncomingSnapshot incoming)
{
    /// <summary>Header with the id. etcd ignores it.</summary>
    public const string IdHeader = "X-Netcd-Upload";

    /// <summary>Header with the bytes of the database that have arrived before.</summary>
    public const string OffsetHeader = "X-Netcd-Upload-Offset";

    /// <summary>Where a sender asks for that number. etcd does not know the path, so it is never sent a part.</summary>
    public const string ProgressPath = "/raft/snapshot/progress";

    /// <summary>Header of every answer at that path: a key index may follow the database.</summary>
    public const string KeyIndexHeader = "X-Netcd-Key-Index";

    public string Id => id;

    public IIncomingSnapshot Incoming => incoming;

    /// <summary>Bytes that have arrived.</summary>
    public long Length { get; set; }

    /// <summary>Whether it waits for bytes: a failure then is one of the connection, not of the disk.</summary>
    public bool IsWaiting { get; set; }
}
