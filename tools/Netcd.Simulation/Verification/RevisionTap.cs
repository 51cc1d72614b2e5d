using Netcd.Core.State.Mvcc;

namespace Netcd.Simulation.Verification;

/// <summary>Listens to every revision that a member applies.</summary>
internal sealed class RevisionTap(string member, Truth truth) : IRevisionObserver
{
    public void OnRevision(long revision, ReadOnlySpan<KeyChange> changes) => truth.Show(member, revision, changes);
}
