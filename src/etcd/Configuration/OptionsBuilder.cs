using System.Globalization;
using Netcd.Etcd.Flags;
using Netcd.Etcd.Flags.Classic;
using Netcd.Primitives.GoText;
using Netcd.Server.Hosting;

namespace Netcd.Etcd.Configuration;

/// <summary>Turns settings into <see cref="EtcdOptions"/>: each flag by its row of the flag table, then what depends on several. Pure: reads no file, clock or network.</summary>
internal static class OptionsBuilder
{
    /// <summary>Builds the options, before checks and before the default host is known.</summary>
    /// <param name="settings">What was set.</param>
    /// <param name="error">What a text does not mean, in etcd's words; empty for nothing.</param>
    public static EtcdOptions Build(FlagSettings settings, out string error)
    {
        var options = new EtcdOptions();
        foreach (FlagSpec flag in FlagTable.All.Where(flag => !flag.SetsOnlyIfGiven || settings.IsSet(flag.Name)))
        {
            options = flag.Set?.Invoke(options, ValueOf(settings, flag)) ?? options;
        }

        // A default that contradicts what was listened on would send clients astray; asking for it is the check's business.
        if (!settings.FromFile && settings.IsSet("listen-client-urls") && !settings.IsSet("advertise-client-urls"))
        {
            options = options with { Urls = options.Urls with { AdvertiseClient = [] } };
        }

        // The default founds a cluster of one; another source of members must not compete with it.
        if (HasOtherFounders(options.Cluster, settings.FromFile) && !settings.IsSet("initial-cluster"))
        {
            options = options with { Cluster = options.Cluster with { InitialCluster = "" } };
        }

        if (settings.IsSet("election-timeout"))
        {
            options = options with { Raft = options.Raft with { AdaptiveElectionTimeout = false } };
        }

        return options with
        {
            Compaction = AutoCompaction(options.Compaction, settings, out error),
            Classic = ClassicSettings.Build(settings),
            Log = LogSettings.Build(settings, out _),
        };
    }

    private static bool HasOtherFounders(ClusterOptions cluster, bool isFromFile) =>
        cluster.DiscoveryUrl.Length > 0 || cluster.DiscoverySrv.Length > 0 || cluster.DiscoveryV3.Endpoints.Length > 0 || (!isFromFile && cluster.DiscoverySrvName.Length > 0);

    private static FlagValue ValueOf(FlagSettings settings, FlagSpec flag)
    {
        if (flag.Gate.Length > 0 && !settings.IsSet(flag.Name))
        {
            foreach (string word in settings["feature-gates"].Words)
            {
                if (word.StartsWith(flag.Gate + "=", StringComparison.Ordinal))
                {
                    return new FlagValue(word[(flag.Gate.Length + 1)..]);
                }
            }
        }

        return settings[flag.Name];
    }

    private static CompactionOptions AutoCompaction(CompactionOptions options, FlagSettings settings, out string error)
    {
        string modeText = settings["auto-compaction-mode"].Text;
        string retention = settings["auto-compaction-retention"].Text is { Length: > 0 } text ? text : "0";
        AutoCompactionMode? mode = modeText switch
        {
            "" or "periodic" => AutoCompactionMode.Periodic,
            "revision" => AutoCompactionMode.Revision,
            _ => null,
        };
        error = mode is null ? "unknown auto-compaction-mode " + GoQuote.Quote(modeText) : "";

        // A whole number counts hours or revisions; everything else is a duration, even in mode revision, where it counts nanoseconds.
        long nanoseconds = 0;
        const NumberStyles Whole = NumberStyles.AllowLeadingSign;
        if (long.TryParse(retention, Whole, CultureInfo.InvariantCulture, out long number) && number >= 0)
        {
            nanoseconds = mode switch
            {
                AutoCompactionMode.Periodic => checked((long)Int128.Min(long.MaxValue, (Int128)number * 3_600_000_000_000)),
                AutoCompactionMode.Revision => number,
                _ => 0,
            };
        }
        else if (!GoDuration.TryParse(retention, out nanoseconds, out string problem))
        {
            problem = ValueAdvice.Join(problem, ValueAdvice.Duration(retention));
            error = error.Length > 0 ? error : "error parsing CompactionRetention: " + problem;
        }

        return options with
        {
            AutoMode = mode ?? AutoCompactionMode.None,
            AutoRetention = mode == AutoCompactionMode.Periodic ? GoDuration.FromNanoseconds(nanoseconds) : TimeSpan.Zero,
            AutoRevisions = mode == AutoCompactionMode.Revision ? nanoseconds : 0,
            SleepInterval = settings.Find("compaction-sleep-interval")?.Value.Duration,
        };
    }
}
