namespace Netcd.Core.Bootstrap;

/// <summary>The ways to start. README.md has their conditions and effects.</summary>
internal enum StartKind
{
    Refuse,
    SetAsideRemoved,
    DiscardUnused,
    InstallDatabase,
    SetAsideDamaged,
    Rejoin,
    AbandonId,
    Bootstrap,
    ImportLegacy,
    Join,
    ResumeJoin,
    Repair,
    ForceNewCluster,
    TakeOver,
    Rebuild,
    Restart,
}
