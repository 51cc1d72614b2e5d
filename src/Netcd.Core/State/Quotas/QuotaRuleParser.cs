using System.Globalization;

namespace Netcd.Core.State.Quotas;

/// <summary>Parses lines such as <c>prefix /a/ bytes=10MB keys=1000 write-rate=100kB/s</c>.</summary>
internal static class QuotaRuleParser
{
    /// <summary>Returns the rules, sorted by kind and name.</summary>
    /// <exception cref="FormatException">A line is invalid. The message names it.</exception>
    public static QuotaRule[] Parse(string text)
    {
        var rules = new SortedDictionary<string, QuotaRule>(StringComparer.Ordinal);
        foreach ((int index, string line) in text.Split(["\r\n", "\n", "\r"], StringSplitOptions.None).Index())
        {
            try
            {
                if (RuleOf(WordsOf(line)) is { } rule && !rules.TryAdd(rule.Subject, rule))
                {
                    throw new FormatException($"{rule.Subject} already has a rule; put its limits on one line");
                }
            }
            catch (FormatException e)
            {
                throw new FormatException($"line {index + 1}: {e.Message}", e);
            }
        }

        return [.. rules.Values];
    }

    private static List<string> WordsOf(string line)
    {
        var words = new List<string>();
        for (line = line.Trim(); line is [not '#', ..]; line = line.TrimStart(' ', '\t'))
        {
            int quote = line[0] is '"' or '\'' ? 1 : 0;
            int end = quote > 0 ? line.IndexOf(line[0], 1) : line.TakeWhile(static c => c is not (' ' or '\t')).Count();
            words.Add(end >= 0 ? line[quote..end] : throw new FormatException("a quote is not closed"));
            line = line[(end + quote)..];
        }

        return words;
    }

    private static QuotaRule? RuleOf(List<string> words)
    {
        if (words.Count == 0)
        {
            return null;
        }

        string kind = words[0].ToLowerInvariant();
        if (words.Count < 3 || kind is not ("prefix" or "user"))
        {
            throw new FormatException("write \"prefix\" or \"user\", a name and limits, as in: prefix /a/ bytes=10MB");
        }

        var rule = new QuotaRule(kind == "user", words[1], null, null, null);
        foreach (string word in words.Skip(2))
        {
            rule = (word.ToLowerInvariant().Replace('_', '-').Split('='), rule) switch
            {
                (["bytes", var size], { IsUser: false, Bytes: null }) => rule with { Bytes = AmountOf(size, word, 0) },
                (["keys", var count], { IsUser: false, Keys: null }) => rule with { Keys = AmountOf(count, word, 0) },
                (["leases", var count], { IsUser: true, Leases: null }) =>
                    rule with { Leases = AmountOf(count, word, 0) },
                (["write-rate", var rate], { WriteRate: null }) =>
                    rule with { WriteRate = AmountOf(rate is [.. var size, '/', 's'] ? size : rate, word, 1) },
                _ => throw new FormatException(
                    $"unexpected \"{word}\"; a {kind} takes write-rate=SIZE/s"
                    + (rule.IsUser ? " and leases=NUMBER" : ", bytes=SIZE and keys=NUMBER")
                    + ", at most once and without spaces"),
            };
        }

        return rule;
    }

    private static long AmountOf(string text, string word, long least)
    {
        (string digits, int power, int unit) = (text is [.. var rest, 'b'] ? rest : text) switch
        {
            [.. var start, ('k' or 'm' or 'g' or 't') and var letter, 'i'] => (start, "kmgt".IndexOf(letter) + 1, 1024),
            [.. var start, ('k' or 'm' or 'g' or 't') and var letter] => (start, "kmgt".IndexOf(letter) + 1, 1000),
            var plain => (plain, 0, 1),
        };
        if (power == 0 && digits.Contains('.'))
        {
            throw new FormatException($"\"{word}\" needs a whole number without separators, such as 10000 or 10k");
        }

        return double.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double number)
            && Math.Round(number * Math.Pow(unit, power)) is < 1e18 and var amount && amount >= least
            ? (long)amount
            : throw new FormatException($"\"{word}\" needs a number of at least {least}, such as 500, 10MB or 1.5GiB");
    }
}
