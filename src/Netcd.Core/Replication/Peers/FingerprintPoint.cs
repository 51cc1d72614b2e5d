namespace Netcd.Core.Replication.Peers;

/// <summary>The state of a member's keys after one entry. It is the same on all members of a sound cluster.</summary>
/// <param name="Index">The applied index.</param>
/// <param name="Revision">The revision after that entry.</param>
/// <param name="Fingerprint">The <see cref="State.Mvcc.Fingerprint"/> after that entry.</param>
/// <param name="Access">The <see cref="State.Auth.AccessDigest"/> then, or 0 if the member does not report it.</param>
internal readonly record struct FingerprintPoint(ulong Index, long Revision, long Fingerprint, long Access = 0);
