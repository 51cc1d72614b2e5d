using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Host.Offline;
using Netcd.Rpc;
using Netcd.Server.Classic.Standby;
using Netcd.Server.Discovery;
using Netcd.Server.Hosting;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options.Validation;
using Netcd.Server.Sharing;
using Netcd.Server.Startup.Parts;
using Netcd.Storage.Disk;

namespace Netcd.Server.Preflight;

/// <summary>Goes through the start of a server without writing a file or opening a socket.</summary>
internal sealed class ServerCheck(EtcdOptions options, IDisk disk, TimeProvider clock, CheckReport report)
{
    public void Run()
    {
        report.Add(FindingKind.Unchecked, "whether the ports are free, and whether the peers accept this member");
        if (OpenSslFault.Message is { } fault)
        {
            report.Add(FindingKind.Error, fault);
            return;
        }

        DescriptorBudget? budget = DescriptorBudget.OfProcess();
        budget?.Report(report);
        report.MaxClients = budget?.Clients;
        report.Try(new PathCheck(options, report).Run);
        bool canUsePaths = report.Errors == 0;
        new VolumeCheck(options, report).Run();
        report.Try(new ListenCheck(options.Urls, report).Run);
        new CertificateCheck(options, clock.GetUtcNow(), report).Run();
        report.Try(() => AuthTokenSettings.Build(options.Auth, clock, report));
        if (options.Auth is { RootPassword: not null, IsRootPasswordForBootstrap: false })
        {
            report.Add(
                FindingKind.Enables,
                "authentication, if it is disabled, because a root password variable is set; clients then need a user");
        }

        report.Try(() => QuotaFile.Read(options.Limits.QuotaFile), "--quota-file: ");
        if (options.Backup.Location.Length > 0)
        {
            report.Add(FindingKind.Unchecked, "whether the backup location accepts writes");
            report.Try(() => BackupKey.Read(disk, options.Backup.KeyFile), "--backup-key-file: ");
            report.Try(
                () => BackupLocation.Open(options.Backup.Location, Environment.GetEnvironmentVariable, disk, clock),
                "--backup-to: ");
        }

        if (DataDirCheck.Inspect(options, out bool isInitialized, report) && (canUsePaths || isInitialized))
        {
            report.Try(() => CheckStart(isInitialized));
        }
    }

    private static string Describe(StartKind kind) => kind switch
    {
        StartKind.Refuse => "the member would refuse to start",
        StartKind.SetAsideRemoved or StartKind.AbandonId =>
            "the member was removed, so it would move its data aside and join under a new ID",
        StartKind.DiscardUnused => "the member would discard the empty files of an unfinished start",
        StartKind.InstallDatabase => "the member would install the database that its repair has received, and restart",
        StartKind.SetAsideDamaged =>
            "the member would move its damaged data aside and rejoin, or refuse to start if no peer knows it",
        StartKind.Rejoin => "the member has no data, and would ask to join a running cluster, if it finds one",
        StartKind.Bootstrap => "the member has no data, and would bootstrap a new, empty cluster",
        StartKind.ImportLegacy => "the member would import the data of etcd 0.x",
        StartKind.Join => "the member has no data, and would join an existing cluster",
        StartKind.ResumeJoin => "the member would continue to join its cluster",
        StartKind.Repair => "the member would fetch a new database from the leader before it serves clients",
        StartKind.ForceNewCluster => "the member would remove all other members and continue alone",
        StartKind.TakeOver => "the member would complete the takeover that it has won",
        StartKind.Rebuild => "the member would rebuild its missing or outdated database from the WAL",
        _ => "the member would restart from its data",
    };

    private void CheckStart(bool isInitialized)
    {
        report.Plan = FindOtherPlan(isInitialized);
        if (report.Plan is not null)
        {
            return;
        }

        EtcdOptions complete = isInitialized ? options : CheckInitialCluster();
        var preview = new StartPreview(MemberSettings.Of(complete), disk, clock);
        StartPlan plan = preview.Plan;
        report.Plan = (plan.Name, Describe(plan.Kind));
        report.Version = (plan.Release ?? plan.Cluster?.Release ?? options.Member.Release)?.Line.MajorMinor;

        // Discovery and the default route change the IDs of a new cluster.
        DefaultHost.Apply(options, "default-route", out bool usesRoute);
        bool hasFinalIds = ReferenceEquals(complete.Cluster, options.Cluster) && !usesRoute;
        report.Identity = preview.Facts.Log?.Owner ?? (hasFinalIds ? plan.Cluster?.Identity : null);
        AddIf(usesRoute, FindingKind.Unchecked, "the advertised URLs, which a start takes from the default route");
        AddIf(
            plan.Kind == StartKind.Join && ListsOnlyItself(complete), FindingKind.Error,
            "--initial-cluster-state is existing, but --initial-cluster lists no other member to join. Use the "
            + "settings that `etcdctl member add` prints, or the state new for a new cluster");
        Report(preview);
        if (options.Auth.IsRootPasswordForBootstrap && plan.Kind != StartKind.Refuse)
        {
            CheckRootPassword(preview);
        }

        if (plan is { Kind: StartKind.Bootstrap, AsksPeers: true, Cluster: { } cluster })
        {
            report.Try(() => CheckBackups(preview, cluster, hasFinalIds), "--backup-to: ");
        }
    }

    private void CheckRootPassword(StartPreview preview)
    {
        bool isNew = preview.Plan.Kind is StartKind.Bootstrap or StartKind.DiscardUnused
            || (preview.Facts.Markers.Has(Marker.RootPending) && !preview.Facts.Database.HoldsKeys);
        bool? isEnabled = preview.FindAuthentication() ?? (isNew ? false : null);
        string? refusal = RootPasswordCheck.RefusalOfOpenCluster(preview.Facts.Options.RootPassword, isNew);
        AddIf(isEnabled == false && refusal is not null, FindingKind.Error, refusal);
        AddIf(
            isEnabled is null && refusal is not null, FindingKind.Unchecked,
            "whether the cluster has authentication. If not, the root password variable stops this member");
        AddIf(
            isEnabled == false && isNew && refusal is null, FindingKind.Enables,
            "authentication, because a root password variable is set; clients then need a user");
    }

    private void CheckBackups(StartPreview preview, FormedCluster cluster, bool hasFinalIds)
    {
        string location = options.Backup.Location;
        if (location.Length == 0 || !hasFinalIds || location.Contains("://", StringComparison.Ordinal))
        {
            AddIf(
                location.Length > 0, FindingKind.Unchecked,
                "whether the backup location has keys of this cluster, beside which the member would not bootstrap");
            return;
        }

        try
        {
            var backups = new BackupSurvey(new FolderStore(disk, location), null, report);
            AddIf(
                preview.CheckNewCluster(cluster, backups, clock), FindingKind.Warning,
                "the backup location has keys of this cluster, so this member starts only while another one runs");
        }
        catch (BootstrapException refusal)
        {
            report.Plan = ("refuse", Describe(StartKind.Refuse));
            report.Add(FindingKind.Error, refusal.Message);
        }
    }

    private bool ListsOnlyItself(EtcdOptions complete) =>
        options.Cluster is { DiscoverySrv: "", DiscoveryUrl: "", DiscoveryV3.Endpoints.Length: 0 }
        && Core.State.Membership.InitialCluster.TryParse(complete.Cluster.InitialCluster, out var members, out _)
        && members!.Entries.All(entry => entry.Name == options.Name);

    /// <summary>Returns what a server does that does not simply open its files as a member.</summary>
    private (string, string)? FindOtherPlan(bool isInitialized) =>
        DataDirCheck.RunsAsProxy(options) ? ("proxy", "the server would run as a v2 proxy")
        : options.Classic.DropData ? ("start-over", "the server would move its data aside and start without it")
        : options.Classic.IsUsed && StandbyFile.Read(options.DataDir) is { IsRunning: true }
            ? ("standby", "the server would run as a standby")
        : !isInitialized && options.Classic.Peers.Count > 0 ? ("join", Describe(StartKind.Join))
        : null;

    private EtcdOptions CheckInitialCluster()
    {
        if (options.Cluster.DiscoverySrv.Length > 0)
        {
            report.Add(FindingKind.Unchecked, "the SRV records that list the initial members");
            string alone = InitialClusterSource.OwnEntries(options);
            return options with { Cluster = options.Cluster with { InitialCluster = alone } };
        }

        EtcdOptions complete = InitialClusterSource.Complete(options, report, out _);
        if (BootstrapCheck.NeedsLookup(complete))
        {
            report.Add(
                FindingKind.Warning,
                "--initial-advertise-peer-urls differs from this member's URLs in --initial-cluster. It starts only "
                + "if they resolve to the same addresses, which was not checked");
            return complete;
        }

        return BootstrapCheck.FirstError(complete) is [_, ..] error ? throw new BootstrapException(error) : complete;
    }

    private void Report(StartPreview preview)
    {
        StartPlan plan = preview.Plan;
        AddIf(
            preview.IsInUse, FindingKind.Unchecked,
            $"the database {preview.Facts.Options.DatabasePath}, which a running member has in use. The plan assumes "
            + "that it is intact and that this member is stopped first");
        FindingKind severity = plan.Kind == StartKind.Refuse ? FindingKind.Error : FindingKind.Warning;
        AddIf(plan.Cause is not null, severity, plan.Cause?.Message);
        AddIf(preview.IsRemoved, FindingKind.Error, StartAdvice.AfterRemoval(options));
        AddIf(preview.LatentDamage is not null, FindingKind.Error, $"{preview.LatentDamage}; run `etcdutl verify`");
        AddIf(
            options.Member.TakeOverFrom.Length > 0 && plan.Kind != StartKind.TakeOver, FindingKind.Unchecked,
            "the outcome of --take-over-from, which the surviving members negotiate after their restart");
        AddAll(FindingKind.Warning, plan.Warnings);
        string[] unknown = new SeparateRestore(preview.Facts.Markers, preview.Facts.Options)
            .UnknownUrls(preview.Facts.Database.Membership, preview.Facts.IsRestored);
        AddIf(
            unknown.Length > 0 && plan.Kind != StartKind.Refuse, FindingKind.Warning,
            "the data was restored as a cluster of this member alone, so it refuses to serve if another cluster "
            + $"responds at {string.Join(" or ", unknown)}");
        if (preview.IsOfEtcd)
        {
            AddAll(FindingKind.Precaution, MigrationNotes.Precautions(preview));
            AddAll(FindingKind.Enables, MigrationNotes.Features(options, preview.Facts.Options));
        }
    }

    private void AddIf(bool applies, FindingKind kind, string? text) => AddAll(kind, applies ? [text!] : []);

    private void AddAll(FindingKind kind, IEnumerable<string> texts)
    {
        foreach (string text in texts)
        {
            report.Add(kind, text);
        }
    }
}
