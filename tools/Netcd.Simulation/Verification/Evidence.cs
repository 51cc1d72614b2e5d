using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;

namespace Netcd.Simulation.Verification;

/// <summary>Explains a violation with its guarantee, and with the operations that it is about.</summary>
internal static partial class Evidence
{
    private const int MaxOperations = 5;
    private const int MaxLine = 1200;

    /// <summary>Returns the violation with readable keys, followed by the guarantee and the operations.</summary>
    public static Violation Explain(Violation violation, IReadOnlyList<Operation> record)
    {
        string details = Readable(violation.Details);
        var text = new StringBuilder(details);
        if (GuaranteeOf(violation.Promise) is { } guarantee)
        {
            text.Append("\n    guarantee: ").Append(guarantee);
            foreach (Operation operation in Related(details, record).Take(MaxOperations).OrderBy(static o => o.Number))
            {
                string line = Readable(operation.ToString());
                text.Append("\n    ").Append(line.Length > MaxLine ? line[..MaxLine] + "..." : line);
            }
        }

        return violation with { Details = text.ToString() };
    }

    /// <summary>Finds the writes and compactions at the named revisions, and the writes of the named values.</summary>
    private static IEnumerable<Operation> Related(string details, IReadOnlyList<Operation> record)
    {
        IEnumerable<Operation> atRevisions = NamedRevision().Matches(details)
            .Select(static match => long.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture)).Distinct()
            .SelectMany(revision => record.Where(o => o.Request is CompactionRequest compaction
                ? compaction.Revision == revision && !o.CertainlyFailed
                : o.Succeeded && o.Answer.Revision == revision && OperationCheck.IsWrite(o)));
        IEnumerable<Operation> ofValues = NamedValue().Matches(details).Select(static match => match.Value).Distinct()
            .SelectMany(value => record.Where(o => Puts(o.Request, value)));
        return atRevisions.Concat(ofValues).Distinct()
            .Where(o => !details.Contains($"#{o.Number} ", StringComparison.Ordinal));
    }

    private static bool Puts(object? request, string value) => request switch
    {
        PutRequest put => put.Value.ToStringUtf8() == value,
        TxnRequest txn =>
            txn.Success.Concat(txn.Failure).Any(p => Puts(p.RequestPut, value) || Puts(p.RequestTxn, value)),
        _ => false,
    };

    /// <summary>Protobuf prints messages as JSON, with keys and values in base64.</summary>
    private static string Readable(string text)
    {
        string decoded = Bytes().Replace(text, static match =>
            $"{match.Groups[1]}: {Encoding.Latin1.GetString(Convert.FromBase64String(match.Groups[2].Value))}");
        return Noise().Replace(decoded, "").Replace("\0", "\\0", StringComparison.Ordinal);
    }

    private static string? GuaranteeOf(string promise) => promise switch
    {
        "equal state" or "revision gap" => "Every member applies the same writes in the same order.",
        "acknowledged write lost" => "An acknowledged write is durable.",
        "one write per revision" => "Each write has its own revision, and revisions never go backward.",
        "linearizable" or "linearizable read" or "linearizable write" or "versions" =>
            "Writes and default reads happen one at a time, in an order that matches real time.",
        "serializable read" or "monotone serializable reads" => "A serializable read sees a consistent state.",
        "failed means failed" => "A rejected write has no effect.",
        "origin" or "exactly once" => "Every change was requested, and happens once.",
        "compaction" => "A read at an old revision fails if, and only if, that revision has been compacted.",
        "watch bookmark" =>
            "A progress notification follows all events up to its revision, and never moves a watch backward.",
        "watch reliable" or "watch ordered" or "watch unique" or "watch atomic" or "watch content" =>
            "A watch delivers whole revisions in order, without gaps or duplicates.",
        "lease lives" or "lease denied" => "A lease lives for its TTL after the last confirmed renewal was sent.",
        "one holder" or "one leader" => "A contender wins only while its key is the oldest in the queue.",
        "member faulted" => "Valid requests and crashes do not stop a member.",
        _ => null,
    };

    [GeneratedRegex(@"\b(?:revision(?:-main)?|bookmark)[ :]+(\d{1,18})\b")]
    private static partial Regex NamedRevision();

    [GeneratedRegex(@"\bv\d+\b")]
    private static partial Regex NamedValue();

    [GeneratedRegex("\"(key|rangeEnd|value|name)\": \"((?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=)?)\"")]
    private static partial Regex Bytes();

    [GeneratedRegex("\"header\": \\{[^{}]*\\},? ?|\"")]
    private static partial Regex Noise();
}
