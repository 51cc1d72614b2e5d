namespace Netcd.Storage.Bolt;

/// <summary>Another process has the database file open.</summary>
/// <param name="path">The file.</param>
internal sealed class DatabaseLockedException(string path) : IOException($"{path} is locked: another process has the database open")
{
    /// <summary>The file.</summary>
    public string Path { get; } = path;
}
