namespace Netcd.Bench.Load;

/// <summary>How a <see cref="KubernetesLoad"/> lists pods.</summary>
internal enum PodListing
{
    /// <summary>Reads one page at short intervals.</summary>
    Background,

    /// <summary>Reads a whole list every few seconds, in pages.</summary>
    Paged,

    /// <summary>Reads a whole list every few seconds, through <c>RangeStream</c>.</summary>
    Streamed,
}
