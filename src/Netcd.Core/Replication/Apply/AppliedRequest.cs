using Netcd.Core.Replication.Requests;

namespace Netcd.Core.Replication.Apply;

/// <summary>The result of an applied entry, with the ID of the request that it belongs to.</summary>
/// <param name="RequestId">The request ID, or 0 if the entry has none.</param>
/// <param name="Result">The result of applying the entry.</param>
internal readonly record struct AppliedRequest(ulong RequestId, ApplyResult Result);
