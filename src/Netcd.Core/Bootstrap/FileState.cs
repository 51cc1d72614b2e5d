namespace Netcd.Core.Bootstrap;

/// <summary>What a data directory holds, according to <see cref="StartFacts.State"/>.</summary>
internal enum FileState
{
    Removed,
    Replacement,
    DamagedLog,
    Unused,
    Log,
    NoLog,
}
