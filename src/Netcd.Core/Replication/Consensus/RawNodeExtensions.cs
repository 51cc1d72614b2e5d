using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Reads Raft's state as it is now. The published <see cref="RaftView"/> is as of the last turn.</summary>
internal static class RawNodeExtensions
{
    extension(RawNode node)
    {
        /// <summary>The current term.</summary>
        public ulong Term => node.BasicStatus.HardState.Term;

        /// <summary>The ID of the known leader, or 0.</summary>
        public ulong Leader => node.BasicStatus.SoftState.Lead;

        /// <summary>Returns whether this member is the leader of the given term.</summary>
        public bool Leads(ulong term) =>
            node.BasicStatus is { SoftState.Role: RaftRole.Leader } status && status.HardState.Term == term;
    }
}
