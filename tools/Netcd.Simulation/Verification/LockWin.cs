namespace Netcd.Simulation.Verification;

/// <summary>A contender was told that it holds a lock or leads an election.</summary>
/// <param name="Contender">Its name.</param>
/// <param name="Key">Its key.</param>
/// <param name="CreateRevision">The create revision that it queued with, or 0 if its API does not say.</param>
/// <param name="Earliest">The first revision at which it may have won.</param>
/// <param name="Latest">The last revision at which it may have won.</param>
internal sealed record LockWin(string Contender, string Key, long CreateRevision, long Earliest, long Latest);
