namespace Netcd.CommandLine.Settings;

/// <summary>A file with settings cannot be used.</summary>
/// <param name="message">Why, in etcd's words where it has some.</param>
/// <param name="line">Line of the mistake, from 1; 0 when the whole file is meant.</param>
/// <param name="inner">What a parser said.</param>
internal sealed class SettingsFileException(string message, int line = 0, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Line of the mistake, from 1; 0 when the whole file is meant.</summary>
    public int Line { get; } = line;

    /// <summary>The message without the prefix that etcd gives it, for a file that etcd does not have.</summary>
    public string Cause
    {
        get => field ?? Message;
        init;
    }
}
