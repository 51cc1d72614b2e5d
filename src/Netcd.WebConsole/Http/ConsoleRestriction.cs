namespace Netcd.WebConsole.Http;

/// <summary>The reason why a request may neither sign in nor access keys.</summary>
/// <param name="Reason">The setting that forbids it, as a sentence for the user.</param>
/// <param name="Remedy">What the user or the operator can do.</param>
/// <param name="HidesMembers">Whether the overview shows only whether the cluster works.</param>
internal sealed record ConsoleRestriction(string Reason, string Remedy, bool HidesMembers);
