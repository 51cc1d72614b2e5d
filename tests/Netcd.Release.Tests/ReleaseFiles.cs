namespace Netcd.Release.Tests;

/// <summary>What <c>scripts/release.sh</c> makes of the programs that are tested.</summary>
public sealed class ReleaseFiles : IDisposable
{
    /// <summary>The release that the change log describes.</summary>
    public const string Version = "0.11.0";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(9);
    private readonly TempFolder _folder = new();
    private readonly Lazy<string> _made;

    public ReleaseFiles() => _made = new(() => Make("release"));

    /// <summary>The folder with them.</summary>
    public string Folder => _made.Value;

    /// <summary>The path of something beside it.</summary>
    public string this[string name] => _folder[name];

    /// <summary>Makes them once more.</summary>
    public string Make(string name, string umask = "022")
    {
        Run(
            "sh", "-c", "umask $0 && exec env \"$@\"", umask, $"PROGRAMS={Path.GetDirectoryName(NetcdServer.Path)}",
            "LEVEL=0", Path.Join(RepositoryPaths.Root, "scripts/release.sh"), Version, _folder[name]);
        return _folder[name];
    }

    /// <summary>Runs a command, which must succeed, and returns its output.</summary>
    public static string Run(string program, params string[] arguments)
    {
        CommandResult result = ProcessRunner.Run(program, arguments, Patience);
        Assert.True(result.ExitCode == 0, $"{program} {string.Join(' ', arguments)}: exit code {result.ExitCode}\n{result.StdoutText}{result.StderrText}");
        return result.StdoutText;
    }

    public void Dispose() => _folder.Dispose();
}
