using Netcd.Simulation.Faults;
using static Netcd.Simulation.Faults.FaultKind;

namespace Netcd.Simulation.Runs;

/// <summary>The profiles with the wider generators.</summary>
internal static class WideProfiles
{
    /// <summary>All kinds together.</summary>
    public static readonly Profile Wide = Of(
        "wide", "all of the wider generators together", [1, 3, 3], [Kill, Stop, Pause, Isolate]) with
    {
        Breadth = new(3) { RepeatsKeys = true, ReadsRevisionsInWrites = true, Candidates = 3 },
        WatchClients = 2,
        LeaseClients = 3,
        RegisterClients = 1,
    };

    /// <summary>With a single client, a crash can also follow a compaction with no write in between.</summary>
    public static readonly Profile Restarts = Of(
        "restarts", "one client writes and compacts while the only member crashes often", [1], [Kill]) with
    {
        Breadth = new(1),
        FaultRate = 2,
        WatchClients = 3,
    };

    /// <summary>One profile for each kind, and <see cref="Wide"/>.</summary>
    public static readonly IReadOnlyList<Profile> All =
    [
        Of("overlaps", "the operations of a transaction overlap, with compactions and crashes", [1, 3], [Kill]) with
        {
            Breadth = new(3) { RepeatsKeys = true },
            FaultRate = 0.3,
        },
        Of("revisions", "transactions write, and read old and future revisions", [3], [Kill, Isolate]) with
        {
            Breadth = new(3) { ReadsRevisionsInWrites = true },
            FaultRate = 0.3,
        },
        Of("watches", "watches start at any revision and request progress", [1, 3], [Kill, Isolate, Pause]) with
        {
            Breadth = new(2),
            FaultRate = 0.3,
            WatchClients = 4,
        },
        Restarts,
        Of("renewals", "impatient clients renew leases while members are paused", [3], [Pause]) with
        {
            Breadth = new(0),
            Length = TimeSpan.FromSeconds(20),
            LeaseClients = 12,
            WatchClients = 0,
        },
        Of("queues", "clients of the Lock and Election services let leases expire", [1, 3], [Kill, Pause]) with
        {
            Breadth = new(0) { Candidates = 5 },
            FaultRate = 0.2,
            WatchClients = 0,
        },
        Wide,
    ];

    private static Profile Of(string name, string description, int[] sizes, FaultKind[] faults) =>
        new(name, description, sizes, faults)
        {
            KvClients = 0,
            RegisterClients = 0,
            LeaseClients = 0,
            CompactionInterval = TimeSpan.Zero,
            Patience = TimeSpan.FromSeconds(1),
        };
}
