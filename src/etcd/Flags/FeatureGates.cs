using Netcd.Primitives.GoText;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;

namespace Netcd.Etcd.Flags;

/// <summary>Feature gates of etcd 3.6 and later, read from <c>Name=true,Other=false</c>. Pure.</summary>
internal static class FeatureGates
{
    private const string AllAlpha = "AllAlpha";
    private const string AllBeta = "AllBeta";

    /// <summary>Sentence for the help.</summary>
    public static string Help { get; } =
        "Feature gates of etcd 3.6 and 3.7, as comma-separated Name=true or Name=false pairs. The names are "
        + $"{AllAlpha}, {AllBeta}, {string.Join(", ", FeatureGate.All.Select(static gate => gate.Name))}.";

    /// <summary>Sets what has no flag of its own.</summary>
    public static EtcdOptions Set(EtcdOptions options, FlagValue gates) => options with
    {
        Cluster = options.Cluster with { SetMemberLocalAddress = gates.Words.Contains("SetMemberLocalAddr=true") },
        Member = options.Member with
        {
            FastLeaseKeepAlive = gates.Words.Contains("FastLeaseKeepAlive=true") ? true : gates.Words.Contains("FastLeaseKeepAlive=false") ? false : null,
            PriorityRequest = gates.Words.Contains("PriorityRequest=true"),
        },
        Monitoring = options.Monitoring with { AllAlphaGates = gates.Words.Contains(AllAlpha + "=true"), AllBetaGates = gates.Words.Contains(AllBeta + "=true") },
    };

    /// <summary>Reads a text; the words of the value are <c>Name=true</c> for every gate that was named, the members of the groups AllAlpha and AllBeta included.</summary>
    public static bool TryParse(string text, out FlagValue value, out string error)
    {
        var gates = new SortedDictionary<string, bool>(StringComparer.Ordinal);
        value = FlagValueParser.WordsOf([]);
        error = "";
        foreach (string part in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            int equals = part.IndexOf('=');
            string name = equals < 0 ? part : part[..equals].Trim();
            if (equals < 0)
            {
                error = "missing bool value for " + name;
                return false;
            }

            bool? isOn = part[(equals + 1)..].Trim() switch
            {
                "true" or "True" or "TRUE" or "t" or "T" or "1" => true,
                "false" or "False" or "FALSE" or "f" or "F" or "0" => false,
                _ => null,
            };
            if (isOn is null)
            {
                error = "invalid value of " + part + ", err: strconv.ParseBool: parsing " + GoQuote.Quote(part[(equals + 1)..].Trim()) + ": invalid syntax";
                return false;
            }

            if (name is not (AllAlpha or AllBeta) && FeatureGate.All.All(gate => gate.Name != name))
            {
                error = "unrecognized feature gate: " + name;
                return false;
            }

            gates[name] = isOn.Value;
        }

        foreach (FeatureGate gate in FeatureGate.All)
        {
            if (gates.TryGetValue(gate.Stage == FeatureGate.Alpha ? AllAlpha : AllBeta, out bool isOn))
            {
                gates.TryAdd(gate.Name, isOn);
            }
        }

        value = FlagValueParser.WordsOf([.. gates.Select(g => g.Key + "=" + (g.Value ? "true" : "false"))]);
        return true;
    }
}
