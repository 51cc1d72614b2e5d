namespace Netcd.Backup.Stores;

/// <summary>Why a step of a backup has failed. The code that knows attaches it, so nothing searches messages.</summary>
internal enum FailureCause
{
    Unknown,

    /// <summary>The key file cannot be read, or a file needs another key.</summary>
    Key,

    /// <summary>There are no credentials, or the store rejects them.</summary>
    Credentials,

    /// <summary>The store knows the credentials, but denies this request.</summary>
    Denied,

    /// <summary>The store is full.</summary>
    Space,

    /// <summary>The file is in a storage class from which it must be restored before it can be read.</summary>
    Archived,

    /// <summary>The file system cannot read the file.</summary>
    Unreadable,

    /// <summary>The store does not delete an expired file.</summary>
    Deletion,

    /// <summary>A proof has failed.</summary>
    Proof,
}
