using Netcd.Core.Api;
using Netcd.Diagnosis.Sharing;
using Netcd.Server.Grpc;
using Netcd.Server.Sharing;
using Netcd.WebConsole.Cluster;

namespace Netcd.Server.WebConsole;

/// <summary>What this member reports to its console beyond the calls of etcd. Thread-safe.</summary>
internal sealed class MemberInsight(RecentCalls calls, AuthApi auth, WatchApi watches, SharingService sharing)
    : IMemberInsight
{
    private const int MaxClients = 20;

    /// <inheritdoc/>
    public IReadOnlyList<SlowCall> SlowCalls => calls.SlowCalls;

    /// <inheritdoc/>
    public IReadOnlyList<ClientLoad> Clients =>
    [
        .. LoadRanking.Group(sharing.Meter.Recent(), "client").Take(MaxClients).Select(static c =>
            new ClientLoad(c.Address, c.User.Length > 0 ? c.User : null, c.Requests, c.ReadBytes + c.WrittenBytes)),
    ];

    /// <inheritdoc/>
    public bool AsksForUsers => auth.View.IsEnabled;

    /// <inheritdoc/>
    public int WatchersOf(ReadOnlySpan<byte> key) => watches.CountOf(key);

    /// <inheritdoc/>
    public DateTimeOffset? TimeOf(long revision) => sharing.Times.TimeOf(revision);
}
