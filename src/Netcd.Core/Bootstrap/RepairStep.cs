namespace Netcd.Core.Bootstrap;

/// <summary>What the next start does about a damaged database. The names are stored in the repair record.</summary>
internal enum RepairStep
{
    /// <summary>Verifies the database, and uses it if it can be opened.</summary>
    Check,

    /// <summary>Asks for the leader's database, although the member could still serve from its own.</summary>
    Fetch,

    /// <summary>Asks for the leader's database, because the member cannot run on its own.</summary>
    FetchOrWait,

    /// <summary>Puts a received and verified database in place.</summary>
    Install,
}
