using Netcd.Core.Host.Offline;
using Netcd.Primitives;
using Netcd.Raft;

namespace Netcd.Core.Tests.World;

/// <summary>Transport and calls of a member that is alone.</summary>
internal sealed class NoPeers : AbsentPeers
{
    /// <inheritdoc/>
    public override void Send(in Message message) => Invariant.That(false, $"a message for member {message.To:x} in a cluster of one");
}
