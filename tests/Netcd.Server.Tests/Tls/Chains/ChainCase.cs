using System.Text;
using Netcd.Rpc.Certificates.Verification;

namespace Netcd.Server.Tests.Tls.Chains;

/// <summary>One question for both verifiers. The host is empty for a client's certificate.</summary>
internal sealed record ChainCase(DateTimeOffset Now, string Host, byte[][] Presented, byte[][] Trusted)
{
    public const string Valid = "valid";

    public static ChainCase FromLine(string line)
    {
        string[] fields = line.Split(' ');
        byte[][] List(int field) => [.. fields[field].Split(',').Select(Convert.FromBase64String)];
        return new(
            DateTimeOffset.FromUnixTimeSeconds(long.Parse(fields[0])), Encoding.UTF8.GetString(List(1)[0]), List(2),
            List(3));
    }

    /// <summary>Returns the line that tools/certificates/verdicts reads.</summary>
    public string ToLine()
    {
        static string List(params byte[][] items) => string.Join(',', items.Select(Convert.ToBase64String));
        return $"{Now.ToUnixTimeSeconds()} {List(Encoding.UTF8.GetBytes(Host))} {List(Presented)} {List(Trusted)}";
    }

    /// <summary>Returns <see cref="Valid"/>, or netcd's reason for refusing the chain.</summary>
    public string Verdict()
    {
        try
        {
            ParsedCertificate[] presented = [.. Presented.Select(static each => ParsedCertificate.Parse(each))];
            string usage = Host.Length > 0 ? ChainVerifier.ServerUsage : ChainVerifier.ClientUsage;
            ChainVerifier.Verify(presented, [.. Trusted.SelectMany(IfWellFormed)], [usage], Now);
            AlternativeNames names = presented[0].Extensions.Names;
            return Host.Length == 0 || names.Match(Host) ? Valid : names.Mismatch(Host);
        }
        catch (Rule.ViolationException e)
        {
            return e.Message;
        }
    }

    private static ParsedCertificate[] IfWellFormed(byte[] encoded)
    {
        try
        {
            return [ParsedCertificate.Parse(encoded)];
        }
        catch (Rule.ViolationException)
        {
            return [];
        }
    }
}
