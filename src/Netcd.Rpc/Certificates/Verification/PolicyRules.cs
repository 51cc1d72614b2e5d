using static Netcd.Rpc.Certificates.Verification.Rule;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>
/// Processes certificate policies (RFC 5280, 6.1.3 to 6.1.5). Any policy is acceptable, so the only question is whether
/// the policy tree is empty when a CA requires an explicit policy. The deepest level of the tree answers that, so this
/// class keeps only that level, as a set, and its cost cannot grow exponentially.
/// </summary>
internal static class PolicyRules
{
    private const string Any = "2.5.29.32.0";

    /// <param name="path">The leaf comes first. The last certificate is the trust anchor, which takes no part.</param>
    /// <exception cref="ViolationException">The path has no valid policy.</exception>
    public static void Check(IReadOnlyList<ParsedCertificate> path)
    {
        // Each counter is the number of further certificates after which its restriction begins.
        (int explicitPolicy, int mapping, int anyPolicy) = (path.Count, path.Count, path.Count);
        HashSet<string> expected = [Any];
        bool isTreeGone = false;
        for (int i = path.Count - 2; i >= 0; i--)
        {
            CertificateExtensions own = path[i].Extensions;
            bool isExempt = i > 0 && path[i].Subject.Is(path[i].Issuer);
            HashSet<string> valid =
                [.. own.Policies.Where(id => id != Any && (expected.Contains(id) || expected.Contains(Any)))];
            bool inherits = own.Policies.Contains(Any)
                && (anyPolicy > 0 || isExempt);
            valid.UnionWith(inherits ? expected : []);

            int step = isExempt ? 0 : 1;
            if (i == 0)
            {
                // A tree that was empty at an earlier certificate is still empty, and the counter never rises.
                bool isRequired = explicitPolicy <= step || own.RequireExplicitPolicy == 0;
                Require(valid.Count > 0 || !isRequired, $"invalid policies: {path[0]} lacks a required policy");
                return;
            }

            // Go does not object to a mapping that is inhibited, or that follows a certificate without policies.
            isTreeGone |= own.Policies.Count == 0;
            bool isIgnored = isTreeGone || mapping <= 0;
            string problem = $"invalid policies: {path[i]} maps anyPolicy";
            Require(isIgnored || own.PolicyMappings.All(static pair => pair.Issuer != Any), problem);
            Require(isIgnored || own.PolicyMappings.All(static pair => pair.Subject != Any), problem);
            expected = [.. valid.Except(own.PolicyMappings.Select(static pair => pair.Issuer))];
            expected.UnionWith(own.PolicyMappings.Where(IsMapped).Select(static pair => pair.Subject));
            explicitPolicy = Math.Min(explicitPolicy - step, own.RequireExplicitPolicy ?? int.MaxValue);
            mapping = Math.Min(mapping - step, own.InhibitPolicyMapping ?? int.MaxValue);
            anyPolicy = Math.Min(anyPolicy - step, own.InhibitAnyPolicy ?? int.MaxValue);

            bool IsMapped((string Issuer, string Subject) pair) =>
                mapping > 0
                && (valid.Contains(pair.Issuer) || valid.Contains(Any));
        }
    }
}
