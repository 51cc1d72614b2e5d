namespace Netcd.Storage;

/// <summary>Thrown when a file is not a valid database. The message names the page and the problem.</summary>
internal sealed class InvalidDatabaseException(string message) : IOException(message)
{
    /// <summary>The page that failed verification, or null if the problem is of another kind.</summary>
    public ulong? DamagedPage { get; init; }
}
