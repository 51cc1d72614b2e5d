namespace Netcd.Rpc.Certificates.Verification;

/// <summary>States the rules that a certificate must follow.</summary>
internal static class Rule
{
    private const int MaxQuoted = 128;

    /// <exception cref="ViolationException">The condition is false.</exception>
    public static void Require(bool condition, string violation)
    {
        if (!condition)
        {
            throw new ViolationException(violation);
        }
    }

    /// <summary>Makes a string from a certificate fit for a message. Anyone who can connect chooses it.</summary>
    public static string Printable(string? text) =>
        text is { Length: > MaxQuoted }
            ? Printable(text[..MaxQuoted]) + "..."
            : string.Concat((text ?? "").Select(static c => char.IsControl(c) ? '?' : c));

    /// <summary>A certificate violates a rule, which the message names.</summary>
    internal sealed class ViolationException(string message) : Exception(message);
}
