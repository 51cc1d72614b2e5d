namespace Netcd.Rpc.Http2;

/// <summary>Whether the client may send a large request on a stream.</summary>
internal enum UploadState : byte
{
    /// <summary>The request has memory, or needs no reservation.</summary>
    Admitted,

    /// <summary>The request needs a reservation if it turns out to be large.</summary>
    Undecided,

    /// <summary>The request waits for memory, and its handler does not read meanwhile.</summary>
    Waiting,
}
