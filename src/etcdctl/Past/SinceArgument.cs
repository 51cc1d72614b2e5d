using System.Globalization;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.Primitives.GoText;

namespace Netcd.Etcdctl.Past;

/// <summary>The value of <c>--since</c>, which is either a revision or an age.</summary>
internal sealed record SinceArgument(long Revision, TimeSpan Age)
{
    /// <summary>Reads a revision, an age, or any time that <c>diff --from</c> takes.</summary>
    /// <exception cref="CommandException">The text is none of these.</exception>
    public static SinceArgument Parse(string text, ToolContext context)
    {
        bool isNumber = long.TryParse(text, CultureInfo.InvariantCulture, out long revision);
        if (revision > 0)
        {
            return new(revision, default);
        }

        DateTimeOffset now = context.Clock.GetUtcNow();
        string? zone = context.Environment.GetValueOrDefault("TZ");
        bool isTime = text.Any(char.IsAsciiDigit) || text.Equals("yesterday", StringComparison.OrdinalIgnoreCase);
        TimeSpan age = isNumber ? default
            : InformalDuration.Parse(text.Replace(" ago", "", StringComparison.OrdinalIgnoreCase))
            ?? (isTime ? now - MomentText.Parse(text, now, zone, "since") : default);
        return age > TimeSpan.Zero ? new(0, age) : throw CommandException.BadArguments(
            $"--since needs a positive revision, an age such as 10m, or a past time, but got {GoQuote.Quote(text)}");
    }

    /// <summary>Returns the first revision of the period. Only a member that ran throughout knows it.</summary>
    /// <exception cref="CommandException">No member knows it.</exception>
    public async Task<long> RevisionAsync(EtcdClient client)
    {
        long first = Revision > 0 ? Revision : await new MemberTimes(client).FirstWithinAsync(Age);
        return first > 0 ? first : throw new CommandException(
            ExitCode.Error,
            $"no member knows the revision of {InformalDuration.Format(Age)} ago, which takes netcd 0.7 or later and "
            + "no restart since then. Give a revision instead; without --since, --dry-run lists the deletions");
    }
}
