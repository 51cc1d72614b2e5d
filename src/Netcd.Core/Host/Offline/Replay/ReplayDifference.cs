namespace Netcd.Core.Host.Offline.Replay;

/// <summary>The first difference that a replay found. It never contains a value or a password.</summary>
/// <param name="Subject">What differs, such as <c>lease 1f</c>.</param>
/// <param name="Replayed">What netcd arrived at.</param>
/// <param name="Expected">What the second snapshot has.</param>
internal sealed record ReplayDifference(string Subject, string Replayed, string Expected)
{
    /// <summary>The revision, if the history differs.</summary>
    public long Revision { get; init; }

    /// <summary>The key, or null if something other than the history differs.</summary>
    public byte[]? Key { get; init; }
}
