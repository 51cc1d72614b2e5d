using Netcd.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Client.Connection;

/// <summary>All endpoints of a client; picks the one for the next attempt.</summary>
internal sealed class MemberSet : IDisposable
{
    // The first endpoint gets a head start, so that a short-lived client usually makes only one connection.
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly Func<ClientEndpoint, RpcChannelOptions> _options;
    private readonly TimeProvider _clock;

    /// <summary>All there have ever been: what is open at an endpoint outlives its replacement.</summary>
    private readonly Dictionary<string, Member> _known = new(StringComparer.Ordinal);

    private volatile Member[] _members = [];
    private uint _next;

    public MemberSet(IReadOnlyList<string> endpoints, Func<ClientEndpoint, RpcChannelOptions> options, TimeProvider clock)
    {
        _clock = clock;
        _options = options;
        Lifetime = new ClientLifetime(clock);
        Replace(endpoints);
    }

    /// <summary>Ends when the set is disposed.</summary>
    public ClientLifetime Lifetime { get; }

    /// <summary>Whether another attempt at any endpoint is of no use.</summary>
    public bool IsHopeless => _members.All(static member => member.IsHopeless);

    /// <summary>Whether any endpoint has ever answered.</summary>
    public bool WasReached => _members.Any(static member => member.WasReached);

    /// <summary>Connected if any endpoint is, and otherwise Disconnected if any endpoint has failed.</summary>
    public EtcdConnectionState State => _members.Max(static member => member.StateOf());

    /// <summary>Whether there is more than one endpoint.</summary>
    public bool HasChoice => _members.Length > 1;

    /// <summary>Whether the only endpoint has calls pending and responds to none of them.</summary>
    public bool IsSoleMemberSilent => _members is [{ IsSilent: true }];

    /// <summary>
    /// Returns the next member for a read or a stream, if possible one that is not suspect, and probes those that it
    /// skips. If all are backing off, it returns the one that is due first, with the time until then.
    /// </summary>
    public (Member Member, TimeSpan Wait) Next(string? token)
    {
        Lifetime.ThrowIfEnded();
        uint start = Interlocked.Increment(ref _next) - 1;
        long now = _clock.GetTimestamp();
        Member[] members = _members;
        Member first = members[0];
        Member? fallback = null;
        for (uint i = 0; i < members.Length; i++)
        {
            Member candidate = members[(start + i) % (uint)members.Length];
            if (candidate.RetryAt <= now)
            {
                if (members.Length == 1 || !(candidate.IsSuspect || candidate.Probe.IsPending))
                {
                    return (candidate, TimeSpan.Zero);
                }

                fallback = fallback is null || (fallback.IsSilent && !candidate.IsSilent) ? candidate : fallback;
                _ = candidate.Probe.TryStart(token, isUrgent: false);
            }

            first = candidate.RetryAt < first.RetryAt ? candidate : first;
        }

        return fallback is null ? (first, _clock.GetElapsedTime(now, first.RetryAt)) : (fallback, TimeSpan.Zero);
    }

    /// <summary>Returns the next member that may get a write now, or null. Probes those that it skips.</summary>
    public Member? NextConfirmed(string? token)
    {
        Lifetime.ThrowIfEnded();
        Member[] members = _members;
        uint start = Interlocked.Increment(ref _next) - 1;
        for (uint i = 0; i < members.Length; i++)
        {
            Member candidate = members[(start + i) % (uint)members.Length];
            if (candidate.IsConfirmed)
            {
                for (uint skipped = 0; skipped < i; skipped++)
                {
                    _ = members[(start + skipped) % (uint)members.Length].Probe.TryStart(token, isUrgent: false);
                }

                return candidate;
            }
        }

        return null;
    }

    /// <summary>Probes the members until one may get a write. This can outlast an election.</summary>
    /// <param name="token">The token for the probes, or null before a login.</param>
    /// <param name="skipped">Receives the reason for which a member does not serve, whenever that changes.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="RpcException">No member will ever serve, as with a wrong certificate.</exception>
    public async Task<Member> WaitForConfirmedAsync(
        string? token, Action<Member, RpcException> skipped, CancellationToken cancellation)
    {
        Dictionary<Member, Task<RpcException?>> probes = [];
        Dictionary<Member, string> reasons = [];
        while (true)
        {
            Task pause = Task.Delay(StartAnother() ? HeadStart : PollInterval, _clock, cancellation);
            await Task.WhenAny([.. probes.Values, pause]).ConfigureAwait(false);
            Lifetime.ThrowIfEnded();
            cancellation.ThrowIfCancellationRequested();
            foreach ((Member member, Task<RpcException?> probe) in probes.Where(p => p.Value.IsCompleted).ToList())
            {
                probes.Remove(member);
                if (await probe.ConfigureAwait(false) is not { } failure)
                {
                    return member;
                }

                if (reasons.GetValueOrDefault(member) != failure.Message)
                {
                    reasons[member] = failure.Message;
                    skipped(member, failure);
                }

                if (IsHopeless)
                {
                    // Each call attaches its report to the exception, so they cannot share one.
                    throw new RpcException(failure.Status, failure.InnerException);
                }
            }

            if (Array.Find(_members, static member => member.IsConfirmed) is { } confirmed)
            {
                return confirmed;
            }
        }

        bool StartAnother() => _members.Except(probes.Keys)
            .OrderBy(member => (reasons.ContainsKey(member), member.IsSuspect))
            .Any(member => member.Probe.TryStart(token, isUrgent: true) is { } probe && probes.TryAdd(member, probe));
    }

    /// <summary>
    /// Uses these endpoints from now on. Endpoints that stay keep their connection; open calls at the others go on.
    /// </summary>
    /// <exception cref="ArgumentException">There is no endpoint, or one has a form or scheme that is not known.</exception>
    public void Replace(IReadOnlyList<string> endpoints)
    {
        lock (_known)
        {
            Member[] members = [.. endpoints.Distinct().Select(text => _known.GetValueOrDefault(text) ?? new Member(ClientEndpoint.Parse(text), _options, _clock))];
            if (members.Length == 0)
            {
                throw new ArgumentException("etcdclient: no available endpoints");
            }

            foreach (Member member in members)
            {
                _known[member.Name] = member;
            }

            _members = members;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Lifetime.End();
        lock (_known)
        {
            foreach (Member member in _known.Values)
            {
                member.Dispose();
            }
        }
    }
}
