using Netcd.Rpc.Client;

namespace Netcd.Client.Connection;

/// <summary>All endpoints of a client; picks the one for the next attempt.</summary>
internal sealed class MemberSet : IDisposable
{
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
    public EtcdConnectionState State => _members.Max(member => member.StateOf(_clock));

    /// <summary>Whether there is more than one endpoint.</summary>
    public bool HasChoice => _members.Length > 1;

    /// <summary>
    /// The next endpoint in turn that is not passed over, if possible one that is not silent. When all are passed over, the one that will be usable
    /// first, with the time until then.
    /// </summary>
    public (Member Member, TimeSpan Wait) Next()
    {
        Lifetime.ThrowIfEnded();
        uint start = Interlocked.Increment(ref _next) - 1;
        long now = _clock.GetTimestamp();
        Member[] members = _members;
        Member first = members[0];
        Member? silent = null;
        for (uint i = 0; i < members.Length; i++)
        {
            Member candidate = members[(start + i) % (uint)members.Length];
            if (candidate.RetryAt <= now)
            {
                if (members.Length == 1 || !candidate.IsSilent(_clock))
                {
                    return (candidate, TimeSpan.Zero);
                }

                silent ??= candidate;
            }

            first = candidate.RetryAt < first.RetryAt ? candidate : first;
        }

        return silent is null ? (first, _clock.GetElapsedTime(now, first.RetryAt)) : (silent, TimeSpan.Zero);
    }

    /// <summary>
    /// Uses these endpoints from now on. Endpoints that stay keep their connection; open calls at the others go on.
    /// </summary>
    /// <exception cref="ArgumentException">There is no endpoint, or one has a form or scheme that is not known.</exception>
    public void Replace(IReadOnlyList<string> endpoints)
    {
        lock (_known)
        {
            Member[] members = [.. endpoints.Distinct().Select(text => _known.GetValueOrDefault(text) ?? new Member(ClientEndpoint.Parse(text), _options))];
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
