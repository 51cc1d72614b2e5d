namespace Netcd.Core.Bootstrap;

/// <summary>Something that keeps a member from getting a new database.</summary>
/// <param name="Text">What the member waits for, and what the operator can do.</param>
/// <param name="MissingBytes">The disk space that is missing, or 0 if the obstacle is the source.</param>
internal sealed record RepairObstacle(string Text, long MissingBytes = 0);
