using System.Globalization;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Primitives.GoText;

namespace Netcd.Etcdctl.Past;

/// <summary>The value of <c>--since</c>, which is either a revision or an age.</summary>
internal sealed record SinceArgument(long Revision, TimeSpan Age)
{
    /// <exception cref="CommandException">The text is neither.</exception>
    public static SinceArgument Parse(string text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out long revision) && revision > 0 ? new(revision, default)
        : InformalDuration.Parse(text.Replace(" ago", "", StringComparison.OrdinalIgnoreCase)) is { Ticks: > 0 } age
            ? new(0, age)
        : throw CommandException.BadArguments(
            $"--since needs a positive revision or an age such as 10m, but got {GoQuote.Quote(text)}");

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
