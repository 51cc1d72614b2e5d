using Netcd.Core.Bootstrap;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Startup.Parts;

/// <summary>Completes the errors of a failed start with this member's name, address and directories.</summary>
internal static class StartAdvice
{
    /// <summary>Returns the error of a member that finds at startup that it was removed.</summary>
    public static string AfterRemoval(EtcdOptions options) =>
        "this member was removed from its cluster, and its ID cannot be used again. " + (options.Member.AutoJoin
            ? "It joins under a new ID at its next start"
            : $"To join under a new ID, {RecoveryAdvice.MoveAside} and {Join(options)}. Keep the old data, because it "
                + "may have writes that the cluster lacks");

    /// <summary>Returns the log fields to add to an error, whose own text may have to match etcd's.</summary>
    public static LogField[] For(string error, EtcdOptions options)
    {
        string[] directories = options.WalDir.Length > 0 ? [options.DataDir, options.WalDir] : [options.DataDir];
        return error.Contains(RecoveryAdvice.MoveAside, StringComparison.Ordinal)
                ? [("directories-to-move-aside", directories)]
            : error.StartsWith("error validating peerURLs", StringComparison.Ordinal)
                ? [("remedy", $"--initial-cluster must list exactly the current members. To join, {Join(options)}")]
            : [];
    }

    private static string Join(EtcdOptions options) =>
        $"run `{RecoveryAdvice.ReplaceCommand(options.Name, options.Urls.AdvertisePeer.Select(static u => u.Text))}`. "
        + "Start this member with the settings that the command prints, including --initial-cluster-state=existing";
}
