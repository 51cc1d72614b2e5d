namespace Netcd.Core.State.Watch;

/// <summary>The part of a response header that does not depend on the store.</summary>
/// <param name="ClusterId">The cluster ID.</param>
/// <param name="MemberId">The ID of the responding member.</param>
/// <param name="RaftTerm">The current term of the responding member.</param>
internal readonly record struct WatchHeaderIds(ulong ClusterId, ulong MemberId, ulong RaftTerm);
