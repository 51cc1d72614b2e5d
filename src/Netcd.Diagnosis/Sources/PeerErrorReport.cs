namespace Netcd.Diagnosis.Sources;

/// <summary>What a member's metrics say about its failing peer connections.</summary>
/// <param name="Errors">The last error for each peer that it cannot connect to, with the hexadecimal ID.</param>
/// <param name="Refusal">Why it has just refused a TLS handshake at its peer port, or null.</param>
internal sealed record PeerErrorReport(IReadOnlyList<(string Peer, string Error)> Errors, string? Refusal)
{
    public const string ErrorName = "netcd_peer_error";
    public const string RefusalName = "netcd_peer_refusal";

    private static readonly string[] TlsWords = ["tls: ", "x509", "certificate"];

    public static PeerErrorReport None { get; } = new([], null);

    public static PeerErrorReport Of(MetricsPage page) => new(
        [.. page.LabelsOf(ErrorName, "peer").Zip(page.LabelsOf(ErrorName, "error"))],
        page.LabelsOf(RefusalName, "error").FirstOrDefault());

    /// <summary>Returns whether an error comes from a TLS handshake that one side has refused.</summary>
    public static bool IsOfTls(string error) => TlsWords.Any(word => error.Contains(word, StringComparison.Ordinal));
}
