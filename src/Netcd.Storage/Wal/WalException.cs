namespace Netcd.Storage.Wal;

/// <summary>Thrown when the WAL cannot be read or used. The message is etcd's where etcd has an equivalent.</summary>
internal sealed class WalException(WalFailure failure, string message, Exception? inner = null) : IOException(message, inner)
{
    /// <summary>The kind of failure.</summary>
    public WalFailure Failure { get; } = failure;
}
