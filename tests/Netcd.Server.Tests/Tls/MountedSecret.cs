using System.Runtime.InteropServices;

namespace Netcd.Server.Tests.Tls;

/// <summary>
/// Files as Kubernetes mounts a secret: <c>NAME</c> is a link to <c>..data/NAME</c>, <c>..data</c> one to a folder, and a new version is a new
/// folder to which <c>..data</c> is turned in one step.
/// </summary>
internal sealed class MountedSecret : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("netcd-secret").FullName;
    private int _version;

    public string this[string name] => Path.Combine(_folder, name);

    /// <summary>Exchanges all files at once.</summary>
    /// <param name="files">Names, and the files to take the content from.</param>
    public void Update(params (string Name, string Source)[] files)
    {
        if (OperatingSystem.IsWindows())
        {
            // Symbolic links need a privilege there.
            Array.ForEach(files, file => File.Copy(file.Source, this[file.Name], overwrite: true));
            return;
        }

        string version = $"..version{++_version}";
        Directory.CreateDirectory(this[version]);
        foreach ((string name, string source) in files)
        {
            File.Copy(source, Path.Combine(this[version], name));
            if (new FileInfo(this[name]).LinkTarget is null)
            {
                File.CreateSymbolicLink(this[name], Path.Combine("..data", name));
            }
        }

        string? old = new FileInfo(this["..data"]).LinkTarget;
        Directory.CreateSymbolicLink(this["..data_tmp"], version);
        Assert.Equal(0, Rename(this["..data_tmp"], this["..data"]));
        if (old is not null)
        {
            Directory.Delete(this[old], recursive: true);
        }
    }

    // .NET moves no link to a folder over another one.
    [DllImport("libc", EntryPoint = "rename")]
    private static extern int Rename([MarshalAs(UnmanagedType.LPUTF8Str)] string from, [MarshalAs(UnmanagedType.LPUTF8Str)] string to);

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
