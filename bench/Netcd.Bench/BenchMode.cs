namespace Netcd.Bench;

/// <summary>What the program does.</summary>
internal enum BenchMode
{
    /// <summary>Measures rows.</summary>
    Table,

    /// <summary>Names the rows.</summary>
    List,

    /// <summary>Measures how long a cluster without its leader accepts no writes.</summary>
    Failover,

    /// <summary>Measures what backups, audit log and limits on clients cost and bring.</summary>
    Care,

    /// <summary>Measures netcd beside Redis, with much data and with crowds.</summary>
    Limits,

    /// <summary>Measures latency during maintenance, and the time to add a member.</summary>
    Latency,

    /// <summary>Measures the time from a snapshot or a backup to the first request.</summary>
    Recovery,
}
