namespace Netcd.Storage.Wal;

/// <summary>The reason why a WAL cannot be used.</summary>
internal enum WalFailure
{
    /// <summary>No segment can contain the requested snapshot mark, or the sequence of segments has a gap.</summary>
    NotFound,

    /// <summary>Another process has the WAL open.</summary>
    Locked,

    /// <summary>A checksum does not match, so the content is damaged.</summary>
    CrcMismatch,

    /// <summary>
    /// A record is truncated, by a torn write or by damage. This is the only failure that is repaired, and only in the
    /// last segment.
    /// </summary>
    UnexpectedEof,

    /// <summary>A record or its frame cannot be parsed, so its checksum cannot be verified.</summary>
    Malformed,

    /// <summary>The snapshot mark to start from is not in the log.</summary>
    SnapshotNotFound,

    /// <summary>The snapshot mark in the WAL has a different term.</summary>
    SnapshotMismatch,

    /// <summary>Segments belong to different members or clusters.</summary>
    MetadataConflict,

    /// <summary>Entries are missing between two records.</summary>
    Gap,

    /// <summary>A record has a type that this release does not know.</summary>
    UnknownRecord,

    /// <summary>An earlier write or sync failed, so the state on disk is unknown.</summary>
    Unusable,
}
