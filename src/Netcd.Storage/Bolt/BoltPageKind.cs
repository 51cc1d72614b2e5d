namespace Netcd.Storage.Bolt;

/// <summary>The type of a page. The values are those stored in the file.</summary>
internal enum BoltPageKind
{
    /// <summary>The page was never written, or is an overflow page.</summary>
    Unknown = 0,

    /// <summary>Keys and child pages.</summary>
    Branch = 1,

    /// <summary>Keys and values.</summary>
    Leaf = 2,

    /// <summary>The root of a committed state.</summary>
    Meta = 4,

    /// <summary>A list of free pages.</summary>
    Freelist = 16,
}
