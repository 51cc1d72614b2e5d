using System.Text;
using Netcd.Etcd.Flags;

namespace Netcd.Etcd.Configuration;

/// <summary>What -h prints: forms of the command on standard error, all flags on standard output.</summary>
internal static class HelpText
{
    /// <summary>Follows an error in the command line instead of the whole help.</summary>
    public const string Pointer = "Run 'etcd --help' for usage.\n";

    /// <summary>Forms of the command.</summary>
    public const string Usage =
        """
        Usage:

          etcd [flags]
            Run a server.

          etcd --config-file FILE
            Run a server with settings from a YAML or JSON file. Other flags and environment variables are ignored.

          etcd check [-w json] [flags]
            Check the settings and the data directory, and show how the server would start. Changes nothing.

          etcd init [--dir DIR] [NAME=ADDRESS ...]
            Generate the configuration, certificates and systemd units for a secured cluster. See etcd init --help.

          etcd --version
            Print the version.

          etcd -h | --help
            Print this text and all flags.

        Each flag can also be set with an environment variable: ETCD_LISTEN_CLIENT_URLS sets --listen-client-urls.

        Examples:

          Serve local clients only, with data in /var/lib/etcd:
            etcd --data-dir /var/lib/etcd

          Serve clients on other machines:
            etcd --name node1 --data-dir /var/lib/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://192.0.2.10:2379


        """;

    /// <summary>All flags with their defaults.</summary>
    public static string Flags()
    {
        var text = new StringBuilder();
        foreach (IGrouping<FlagGroup, FlagSpec> group in FlagTable.All.Where(f => f.Group != FlagGroup.Hidden).GroupBy(f => f.Group))
        {
            text.Append('\n').Append(TitleOf(group.Key)).Append(":\n");
            foreach (FlagSpec flag in group)
            {
                Append(text, flag);
            }
        }

        return text.Append('\n').ToString();
    }

    private static void Append(StringBuilder text, FlagSpec flag)
    {
        text.Append("  --").Append(flag.Name).Append(" '").Append(flag.Default).Append("'\n    ");
        text.Append(flag.AliasOf is { } target ? $"Alias for --{target}." : flag.Help);
        if (flag.MissingPart.Length > 0)
        {
            text.Append(" Not supported in this release; only the default value is accepted.");
        }

        text.Append('\n');
    }

    /// <summary>Returns the heading of a section.</summary>
    public static string TitleOf(FlagGroup group) => group switch
    {
        FlagGroup.Monitoring => "Metrics and profiling",
        FlagGroup.Tracing => "Distributed tracing",
        FlagGroup.Proxy => "v2 proxy",
        FlagGroup.Unsafe => "Unsafe (can lose data or break consensus guarantees)",
        _ => group.ToString(),
    };
}
