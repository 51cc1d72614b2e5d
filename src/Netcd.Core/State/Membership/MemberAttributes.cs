using System.Collections.Immutable;

namespace Netcd.Core.State.Membership;

/// <summary>What a member publishes about itself after each start.</summary>
/// <param name="Name">Its <c>--name</c>.</param>
/// <param name="ClientUrls">Its <c>--advertise-client-urls</c>.</param>
internal sealed record MemberAttributes(string Name, ImmutableArray<string> ClientUrls);
