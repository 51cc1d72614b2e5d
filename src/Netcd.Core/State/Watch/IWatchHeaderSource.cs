namespace Netcd.Core.State.Watch;

/// <summary>
/// Provides the IDs and the term for response headers. It is called on connection tasks, so it must be thread-safe and
/// cheap.
/// </summary>
internal interface IWatchHeaderSource
{
    /// <summary>The current IDs and term.</summary>
    WatchHeaderIds Current { get; }
}
