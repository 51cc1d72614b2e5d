namespace Netcd.Core.Replication.Peers;

/// <summary>Asks a member for the state of its keys at an index, or at its applied index if that is lower.</summary>
/// <param name="ClusterId">The cluster of the asking member.</param>
/// <param name="BootstrapId">Its <see cref="IPeerHandler.BootstrapId"/>.</param>
/// <param name="From">Its ID.</param>
/// <param name="To">The member that is meant. Another one may have its URL by now.</param>
/// <param name="Index">The index.</param>
internal sealed record FingerprintQuestion(ulong ClusterId, ulong BootstrapId, ulong From, ulong To, ulong Index)
{
    /// <summary>Whether the answer should list its <see cref="FingerprintAnswer.AccessParts"/>.</summary>
    public bool WantsAccessParts { get; init; }
}
