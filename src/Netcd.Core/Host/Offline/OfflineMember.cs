using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Host.Offline;

/// <summary>Runs the member of a data directory for a moment, without a network.</summary>
internal static class OfflineMember
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>The settings that open a directory.</summary>
    public static MemberOptions OptionsFor(string dataDirectory) =>
        new()
        {
            Name = "",
            DataDirectory = dataDirectory,
            InitialCluster = "",
            IgnoresV2Keys = true,
            KeepsRevisions = true,
            PeerUrls = [],
            ClientUrls = [],
        };

    /// <summary>Lets the member apply its log until a condition holds.</summary>
    /// <returns>The member, stopped.</returns>
    /// <exception cref="OfflineException">It cannot start, fails, or gets no further.</exception>
    public static EtcdMember Run(IToolWorld world, MemberOptions options, ILog log, Func<EtcdMember, bool> isDone)
    {
        EtcdMember member = Open(world, options, log);
        try
        {
            new MemberStart(member).BeginAsync(default).GetAwaiter().GetResult();
            (ulong Applied, long Since) progress = (0, world.Clock.GetTimestamp());
            world.Run(() =>
            {
                if (member.AppliedIndex.Value > progress.Applied)
                {
                    progress = (member.AppliedIndex.Value, world.Clock.GetTimestamp());
                }

                return isDone(member) || member.Faulted.IsCompleted || world.Clock.GetElapsedTime(progress.Since) > Patience;
            });
            return member.Faulted.IsCompleted
                ? throw new OfflineException($"the WAL cannot be applied: {member.Faulted.Result.Message}")
                : isDone(member) ? member
                : throw new OfflineException(
                    $"the WAL replay stalled at entry {progress.Applied}; start netcd on the directory instead");
        }
        finally
        {
            member.Stop();
        }
    }

    private static EtcdMember Open(IToolWorld world, MemberOptions options, ILog log)
    {
        var peers = new AbsentPeers();
        using var patience = new CancellationTokenSource(Patience, world.Clock);
        try
        {
            options = options with { TrustsFirstStart = true, RepairsDatabase = false, ScrubInterval = TimeSpan.Zero };
            return MemberStart.OpenAsync(options, world, peers, peers, null, new MetricRegistry(), log, patience.Token)
                .GetAwaiter().GetResult();
        }
        catch (Exception e) when (e is BootstrapException or IncompatibleClusterException)
        {
            throw new OfflineException(e.Message);
        }
    }
}
