using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>The state of a key at a revision.</summary>
/// <param name="Exists">Whether the key existed. If not, the other values are meaningless.</param>
/// <param name="Revision">The key's newest change at or before the revision.</param>
/// <param name="IsNewest">
/// Whether that is the key's newest change overall. Only then are <paramref name="Created"/> and
/// <paramref name="Version"/> valid.
/// </param>
/// <param name="Created">Its create revision.</param>
/// <param name="Version">Its version.</param>
internal readonly record struct KeyAt(bool Exists, Revision Revision, bool IsNewest, long Created, long Version);
