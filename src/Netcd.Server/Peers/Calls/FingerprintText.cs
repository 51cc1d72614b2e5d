using System.Globalization;
using Netcd.Core.Replication.Peers;

namespace Netcd.Server.Peers.Calls;

/// <summary>
/// Encodes the comparison of fingerprints as a probe with a query. etcd and earlier releases ignore the query, and
/// respond as they do to any probe.
/// </summary>
internal static class FingerprintText
{
    private const string Query = "?fingerprint=";
    private const string PartsQuery = "&access";
    private const string Word = "fingerprint";

    // Release 0.7 reads only the beginning of the first word, and refuses a further number.
    private const string ConfirmedWord = Word + "-confirmed";

    public static string PathOf(FingerprintQuestion question) =>
        $"/raft/probing{Query}{question.ClusterId:x}-{question.BootstrapId:x}-{question.From:x}-{question.To:x}-"
        + $"{question.Index:x}{(question.WantsAccessParts ? PartsQuery : "")}";

    /// <summary>Returns the question in a query string, or null for an ordinary probe.</summary>
    public static FingerprintQuestion? ReadQuestion(string query) =>
        query.StartsWith(Query, StringComparison.Ordinal)
        && Numbers(query[Query.Length..].Split('&')[0].Split('-'))
            is [var cluster, var bootstrap, var from, var to, var index]
            ? new FingerprintQuestion(cluster, bootstrap, from, to, index)
            {
                WantsAccessParts = query.EndsWith(PartsQuery, StringComparison.Ordinal),
            }
            : null;

    public static string Write(FingerprintAnswer answer) =>
        answer.Point is var (index, revision, fingerprint, _)
            ? $"{(answer.IsConfirmed ? ConfirmedWord : Word)} {index:x} {revision:x} {fingerprint:x}"
                + $"{string.Concat(answer.AccessParts?.Select(static part => $" {part:x}") ?? [])}\n"
            : $"{Word}\n";

    /// <summary>Reads the body of a successful response. One that was cut short has no point.</summary>
    public static FingerprintAnswer ReadAnswer(string body, long access = 0) =>
        !body.StartsWith(Word, StringComparison.Ordinal) ? FingerprintAnswer.Unsupported
        : body.EndsWith('\n')
          && Numbers(body[..^1].Split(' ')[1..]) is [var index, var revision, var fingerprint, .. var parts]
            ? new(new FingerprintPoint(index, (long)revision, (long)fingerprint, access))
            {
                IsConfirmed = body.StartsWith(ConfirmedWord + " ", StringComparison.Ordinal),
                AccessParts = parts is [] ? null : parts,
            }
        : new(null);

    private static ulong[]? Numbers(string[] words)
    {
        ulong[] numbers = new ulong[words.Length];
        for (int i = 0; i < words.Length; i++)
        {
            if (!ulong.TryParse(words[i], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out numbers[i]))
            {
                return null;
            }
        }

        return numbers;
    }
}
