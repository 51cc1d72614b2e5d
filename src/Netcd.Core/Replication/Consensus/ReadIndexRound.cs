using Netcd.Core.Runtime.World;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// The reads that began before one read index request. The Raft loop fills it, and the Raft loop or the apply loop
/// completes it once.
/// </summary>
internal sealed class ReadIndexRound
{
    private List<Completion<EtcdError>>? _reads = [];

    /// <summary>The number of the first read index request that was sent after all of the reads began.</summary>
    public required ulong FirstRequest { get; init; }

    /// <summary>Clock timestamp at which the oldest read began.</summary>
    public long OldestStart { get; private set; } = long.MaxValue;

    /// <summary>Whether the reads have been completed.</summary>
    public bool IsEnded => Volatile.Read(ref _reads) is null;

    public void Add(Completion<EtcdError> read)
    {
        OldestStart = Math.Min(OldestStart, read.StartedAt);
        _reads!.Add(read);
    }

    public void Complete(EtcdError error)
    {
        if (Interlocked.Exchange(ref _reads, null) is { } reads)
        {
            foreach (Completion<EtcdError> read in reads)
            {
                read.Complete(error);
            }
        }
    }
}
