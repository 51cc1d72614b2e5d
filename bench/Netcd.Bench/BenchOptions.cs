using Netcd.Bench.Interfaces;
using Netcd.Processes;

namespace Netcd.Bench;

/// <summary>What to measure, from the command line.</summary>
/// <param name="Real">Executable of real etcd 3.5.</param>
/// <param name="RealV2">Executable of real etcd 3.4, for the v2 API.</param>
/// <param name="Netcd">Executable of netcd.</param>
/// <param name="Rounds">Rounds of each row, unless the row allows fewer.</param>
/// <param name="Sizes">How much load and data.</param>
/// <param name="Rows">Texts of which a row's name must contain one; empty for all rows.</param>
/// <param name="Out">File for the report; null for standard output.</param>
/// <param name="Mode">What to do.</param>
internal sealed record BenchOptions(string Real, string RealV2, string Netcd, int Rounds, Sizes Sizes, IReadOnlyList<string> Rows, string? Out, BenchMode Mode)
{
    public const string Usage = """
        Compares netcd with real etcd on this machine, both in turn, and writes a Markdown report of ratios.

        Usage: dotnet run -c Release --project bench/Netcd.Bench -- [FLAGS]

          --real ETCD      executable of real etcd 3.5; default: the newest that scripts/real-etcd.sh fetched
          --real-v2 ETCD   executable of real etcd 3.4 for the rows of the v2 API; default: likewise
          --netcd ETCD     executable of netcd; default: artifacts/netcd/etcd (scripts/publish.sh artifacts/netcd)
          --rows TEXT      only rows whose names contain the text; may be repeated
          --skip TEXT      leaves out rows whose names contain the text; may be repeated
          --rounds N       rounds of each row; default 5, with --quick 1
          --quick          small sizes, for a first look in a few minutes
          --out FILE       writes the report there after each row, with an SVG chart beside it; default: standard output at the end
          --list           names the rows and ends
          --interfaces     other rows: each feature through each interface and tool, at two sizes;
                           etcdctl and etcdutl must be beside each executable
          --failover       instead of rows: how long a cluster of three accepts no writes when its leader goes (use --rounds 15 or more)
          --latency        instead of rows: latency during maintenance, and the time to add a member;
                           --rows chooses between maintenance and join
          --care           instead of rows: netcd with and without backups, audit log and limits on clients
          --limits         instead of rows: netcd at its limits;
                           --rows chooses among redis, replication, ranges, crowds, pods, past,
                           undelete, proof, growth, restart, join and maintenance
          --recovery       instead of rows: the time from a snapshot or a backup to the first request;
                           --skip directory and --skip S3 leave out the backups
          --inputs DIR     keeps the snapshot and the backup of --recovery there, for the next run
          --keys N         keys of --limits; default 10000000, which needs 45 GB
          --value-bytes N  size of their values; default 1024
          --gigabytes N    largest database of --limits --rows pods, in GB; default 30;
                           also the size for --recovery, where the default is 1

        Unary load comes from h2load (Debian package nghttp2-client), that of the v2 API from wrk. Data directories are made under $TMPDIR; the full run needs 20 GB there.

        """;

    /// <summary>Strings that exclude a row if its name contains one of them.</summary>
    public IReadOnlyList<string> Skipped { get; private init; } = [];

    /// <summary>The directory that keeps the files to recover from, or null for a temporary one.</summary>
    public string? Inputs { get; private init; }

    /// <summary>The scenarios whose rows can be selected.</summary>
    public IEnumerable<Scenario> Scenarios => HasInterfaces ? InterfaceScenarios.Of(Sizes) : AllScenarios.Of(Sizes);

    private bool HasInterfaces { get; init; }

    /// <summary>Reads the command line.</summary>
    /// <exception cref="ArgumentException">It is wrong, or an executable is missing; the message says which.</exception>
    public static BenchOptions Parse(string[] arguments)
    {
        var values = new Dictionary<string, string>();
        var switches = new HashSet<string>();
        var rows = new List<string>();
        var skipped = new List<string>();
        for (int i = 0; i < arguments.Length; i++)
        {
            switch (arguments[i])
            {
                case "--quick" or "--list" or "--failover" or "--care" or "--limits" or "--latency" or "--interfaces"
                    or "--recovery":
                    switches.Add(arguments[i]);
                    break;
                case "--rows" when i + 1 < arguments.Length:
                    rows.Add(arguments[++i]);
                    break;
                case "--skip" when i + 1 < arguments.Length:
                    skipped.Add(arguments[++i]);
                    break;
                case "--real" or "--real-v2" or "--netcd" or "--rounds" or "--out" or "--keys" or "--value-bytes"
                    or "--gigabytes" or "--inputs" when i + 1 < arguments.Length:
                    values[arguments[i]] = arguments[++i];
                    break;
                default:
                    throw new ArgumentException($"{arguments[i]}: unknown, or its value is missing");
            }
        }

        bool isQuick = switches.Contains("--quick");
        BenchMode mode = Enum.GetValues<BenchMode>().FirstOrDefault(mode => switches.Contains($"--{mode}".ToLowerInvariant()));
        Sizes sizes = isQuick ? Sizes.Quick : Sizes.Full;
        sizes = sizes with { LargeKeys = Number("--keys", sizes.LargeKeys), LargeValueBytes = Number("--value-bytes", sizes.LargeValueBytes) };
        sizes = sizes with { PodGigabytes = Number("--gigabytes", sizes.PodGigabytes) };
        sizes = sizes with { RecoveryGigabytes = Number("--gigabytes", sizes.RecoveryGigabytes) };
        var options = new BenchOptions("", "", "", Number("--rounds", isQuick ? 1 : 5), sizes, rows, values.GetValueOrDefault("--out"), mode)
        {
            Skipped = skipped,
            HasInterfaces = switches.Contains("--interfaces"),
            Inputs = values.GetValueOrDefault("--inputs"),
        };
        if (mode == BenchMode.List)
        {
            return options;
        }

        foreach ((string program, string package) in (ReadOnlySpan<(string, string)>)[("h2load", "nghttp2-client"), ("wrk", "wrk")])
        {
            if (!Generator.IsInstalled(program))
            {
                throw new ArgumentException($"{program} is missing: apt-get install {package}");
            }
        }

        options = options with { Netcd = Program("--netcd", static () => Path.Combine(RepositoryPaths.Root, "artifacts", "netcd", "etcd")) };
        bool needsEtcd = mode == BenchMode.Limits ? options.Selects("maintenance") : mode != BenchMode.Care;
        return !needsEtcd ? options : options with
        {
            Real = Program("--real", static () => Fetched(static () => RealEtcd.V35)),
            RealV2 = Program("--real-v2", static () => Fetched(static () => RealEtcd.V34)),
        };

        int Number(string flag, int fallback) => !values.TryGetValue(flag, out string? given) ? fallback
            : int.TryParse(given, out int number) && number > 0 ? number
            : throw new ArgumentException($"{flag} {given}: not a positive number");

        string Program(string flag, Func<string> fallback)
        {
            string path = values.TryGetValue(flag, out string? named) ? named : fallback();
            return File.Exists(path) ? Path.GetFullPath(path) : throw new ArgumentException($"{flag}: there is no {path}");
        }
    }

    /// <summary>Whether a row is asked for.</summary>
    public bool Selects(string row) => (Rows.Count == 0 || Rows.Any(row.Contains)) && !Skipped.Any(row.Contains);

    private static string Fetched(Func<Toolset> release)
    {
        try
        {
            return release().Etcd;
        }
        catch (InvalidOperationException e)
        {
            throw new ArgumentException(e.Message, e);
        }
    }
}
