namespace Netcd.Core.State.Watch;

/// <summary>Flags of a response.</summary>
[Flags]
internal enum WatchMessageKind
{
    /// <summary>Events or progress.</summary>
    None = 0,

    /// <summary>Sets the <c>created</c> field.</summary>
    Created = 1,

    /// <summary>Sets the <c>canceled</c> field.</summary>
    Canceled = 2,

    /// <summary>Sets the <c>fragment</c> field, which means that the response continues in the next one.</summary>
    Fragment = 4,

    /// <summary>Events carry their previous pair.</summary>
    WithPrevious = 8,

    /// <summary>The response may be split into fragments if it is too large.</summary>
    MaySplit = 16,

    /// <summary>The response to a client request.</summary>
    Answer = 32,
}
