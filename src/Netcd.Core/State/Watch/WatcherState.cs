namespace Netcd.Core.State.Watch;

/// <summary>
/// The state of a watcher. Changing it requires the table's lock, and changing it to one of the last two states also
/// requires the stream's lock.
/// </summary>
internal enum WatcherState
{
    /// <summary>The watcher is in the index and receives each revision immediately.</summary>
    Synced,

    /// <summary>The watcher is behind, and the watch loop owns its position.</summary>
    Lagging,

    /// <summary>
    /// The watcher ended because its history was compacted. Its ID stays in use until the client cancels it.
    /// </summary>
    Compacted,

    /// <summary>The watcher was canceled, or its stream was closed.</summary>
    Canceled,
}
