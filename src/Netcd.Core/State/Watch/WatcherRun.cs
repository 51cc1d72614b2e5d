namespace Netcd.Core.State.Watch;

/// <summary>
/// Adjacent watchers in a <see cref="WatcherSet"/> that belong to one stream and want the same kind of response.
/// </summary>
/// <param name="Stream">The stream of the watchers.</param>
/// <param name="First">The position of the first watcher in the set.</param>
/// <param name="Count">The number of watchers.</param>
/// <param name="Kind">The flags for their responses.</param>
/// <param name="Ids">Their IDs in ascending order, or null if each watcher must select its own events.</param>
/// <param name="Next">The highest <see cref="Watcher.Next"/> among them.</param>
internal readonly record struct WatcherRun(WatchStream Stream, int First, int Count, WatchMessageKind Kind, long[]? Ids, long Next);
