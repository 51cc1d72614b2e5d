using System.Globalization;
using Netcd.Core.State.V2;
using Netcd.Server.Hosting;
using Netcd.Server.Standby;

namespace Netcd.Etcd.Flags.Classic;

/// <summary>What flags of etcd 0.x without a successor ask for. Pure.</summary>
internal static class ClassicSettings
{
    /// <summary>Builds the options.</summary>
    public static ClassicOptions Build(FlagSettings settings) => new()
    {
        Peers = Peers(settings),
        JoinAttempts = Number(settings, "max-retry-attempts", 3),
        JoinInterval = TimeSpan.FromSeconds(Number(settings, "retry-interval", 5)),
        DropData = settings["f"].IsTrue || settings["i"].IsTrue || (settings.IsClassic && settings.Find("force") is { Value.Text: "true" }),
        IsUsed = settings.IsClassic,
        IsTraced = settings["trace"].Text == "*",
        GraphiteHost = settings["graphite-host"].Text,
        IdleTimeout = Limit(settings, "http-read-timeout"),
        AnswerTimeout = Limit(settings, "http-write-timeout"),
        Events = settings.Find("max-result-buffer") is null ? null : Events(Seconds(settings, "max-result-buffer", 1000)),
        CpuProfile = settings["cpuprofile"].Text,
        Size = settings.IsClassic ? Size(settings) : null,
    };

    /// <summary>Returns the addresses of the members to join through.</summary>
    public static string[] Peers(FlagSettings settings) => settings["peers"].Text
        .Split([',', '\n'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static SizeConfig? Size(FlagSettings settings)
    {
        var size = new SizeConfig();
        SizeConfig asked = size with
        {
            ActiveSize = Number(settings, "cluster-active-size", size.ActiveSize),
            RemoveDelay = Seconds(settings, "cluster-remove-delay", size.RemoveDelay),
            SyncInterval = Seconds(settings, "cluster-sync-interval", size.SyncInterval),
        };
        return ((string[])["cluster-active-size", "cluster-remove-delay", "cluster-sync-interval"]).Any(name => settings.Find(name) is not null) ? asked : null;
    }

    private static TimeSpan Limit(FlagSettings settings, string name) =>
        Seconds(settings, name, 0) is > 0 and < 1e9 and var seconds ? TimeSpan.FromSeconds(seconds) : Timeout.InfiniteTimeSpan;

    // Less than none means all, which is as many as a snapshot may have.
    private static int Events(double number) => number is >= 0 and <= V2Store.MaxEvents ? (int)number : V2Store.MaxEvents;

    private static double Seconds(FlagSettings settings, string name, double otherwise) =>
        double.TryParse(settings.Find(name)?.Value.Text, CultureInfo.InvariantCulture, out double number) && double.IsFinite(number) ? number : otherwise;

    // These are ignored flags of 3.5 with the values of 0.x.
    private static int Number(FlagSettings settings, string name, int otherwise) =>
        double.TryParse(settings.Find(name)?.Value.Text, CultureInfo.InvariantCulture, out double number) && number is >= 0 and <= int.MaxValue ? (int)number : otherwise;
}
