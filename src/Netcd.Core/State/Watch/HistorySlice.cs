namespace Netcd.Core.State.Watch;

/// <summary>The events that one catch-up scan copied. Responses of many streams may share them.</summary>
internal sealed class HistorySlice(long bytes)
{
    public long Bytes => bytes;

    /// <summary>The number of unsent responses that refer to it. <see cref="HistoryMemory"/> maintains it.</summary>
    public int Responses { get; set; }
}
