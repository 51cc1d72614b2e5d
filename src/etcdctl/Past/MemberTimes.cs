using Netcd.Client;
using Netcd.Diagnosis.Sharing;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Past;

/// <summary>Asks netcd members when they reached revisions. Each knows that only since it started.</summary>
internal sealed class MemberTimes(EtcdClient client)
{
    /// <summary>Says how exact the times are.</summary>
    public const string Accuracy =
        "Times may be a second late, and old ones more. A continuous backup has more exact times.";

    private List<ulong>? _members;

    /// <summary>Returns the first revision that may be younger than an age, or 0 if no member knows it.</summary>
    public async Task<long> FirstWithinAsync(TimeSpan age)
    {
        long milliseconds = Math.Max(1, (long)Math.Ceiling(age.TotalMilliseconds));
        MemberReport? report = await AskAsync(new() { AgeMilliseconds = milliseconds })
            .FirstOrDefaultAsync(static report => report.FirstRevision > 0);
        return report?.FirstRevision ?? 0;
    }

    /// <summary>Returns the times of revisions, with null for those that no member reports.</summary>
    public async Task<DateTimeOffset?[]> TimesOfAsync(long[] revisions)
    {
        var times = new DateTimeOffset?[revisions.Length];
        try
        {
            await foreach (MemberReport report in AskAsync(new() { Revisions = { revisions } }))
            {
                foreach ((int i, long time) in report.RevisionUnixMilliseconds.Take(times.Length).Index())
                {
                    times[i] ??= time > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(time) : null;
                }

                if (Array.TrueForAll(times, static time => time is not null))
                {
                    break;
                }
            }
        }
        catch (RpcException)
        {
            // The changes are worth showing without their times, and later ones must not wait for the same failure.
            _members = [];
        }

        return times;
    }

    /// <summary>Returns the report of the connected member, and then those of all members.</summary>
    private async IAsyncEnumerable<MemberReport> AskAsync(InspectRequest request)
    {
        request.SkipMetrics = true;
        if (await client.InspectAsync(request).IfOfferedAsync() is not { } own)
        {
            yield break;
        }

        yield return own;
        _members ??= [.. (await client.ListMembersAsync()).Members
            .Where(static m => m.Name != "").Select(static m => m.ID)];
        foreach (ulong id in _members.Where(id => id != own.Id).ToList())
        {
            request.MemberId = id;
            MemberReport? report = await client.InspectAsync(request).IfOfferedAsync();
            if (report is { Problem: "" })
            {
                yield return report;
            }
            else
            {
                _members.Remove(id);
            }
        }
    }
}
