namespace Netcd.Etcd.Init;

/// <summary>The folder that <c>etcd init</c> fills. Existing keys and settings are kept.</summary>
/// <param name="path">The folder; need not exist.</param>
internal sealed class InitFolder(string path)
{
    /// <summary>Folder of the authorities, whose keys no server needs.</summary>
    public const string Authorities = "ca";

    /// <summary>Folder with one folder for each user.</summary>
    public const string Clients = "clients";

    /// <summary>The folder as it was given.</summary>
    public string Path { get; } = path;

    /// <summary>Files that this run has made, relative to the folder.</summary>
    public List<string> Written { get; } = [];

    /// <summary>Existing files that this run has changed, relative to the directory.</summary>
    public List<string> Updated { get; } = [];

    /// <summary>Path of a file in it, as it was given.</summary>
    public string PathOf(string file) => System.IO.Path.Join(Path, file);

    /// <summary>Path of a file in it that holds from everywhere.</summary>
    public string FullPathOf(string file) => System.IO.Path.GetFullPath(PathOf(file));

    /// <summary>Whether it has a file.</summary>
    public bool Has(string file) => File.Exists(PathOf(file));

    /// <summary>Returns the paths of the files with this name in the directories of members and clients.</summary>
    public IEnumerable<string> Find(string name) => ((string[])[Path, PathOf(Clients)])
        .Where(Directory.Exists)
        .SelectMany(Directory.GetDirectories)
        .Where(directory => directory != PathOf(Authorities))
        .Select(directory => System.IO.Path.Join(directory, name))
        .Where(File.Exists)
        .Order(StringComparer.Ordinal);

    /// <summary>Writes a file unless it is there.</summary>
    /// <param name="file">Relative to the folder.</param>
    /// <param name="text">Its content.</param>
    /// <param name="isSecret">Whether only its owner may read it.</param>
    /// <exception cref="InitException">It cannot be written.</exception>
    public void Write(string file, string text, bool isSecret = false)
    {
        if (Has(file))
        {
            return;
        }

        try
        {
            CreateFolder(System.IO.Path.GetDirectoryName(FullPathOf(file))!);
            var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
            if (!OperatingSystem.IsWindows())
            {
                options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | (isSecret ? 0 : UnixFileMode.GroupRead | UnixFileMode.OtherRead);
            }

            using var writer = new StreamWriter(PathOf(file), options);
            writer.Write(text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InitException($"cannot write {PathOf(file)}: {e.Message}");
        }

        Written.Add(file);
    }

    /// <summary>Replaces text in an existing file that is not secret. An interruption leaves the old file.</summary>
    /// <param name="path">The path of the file, as <see cref="Find"/> returns it.</param>
    /// <param name="change">Returns the new content for the old content.</param>
    public void Update(string path, Func<string, string> change)
    {
        string before = File.ReadAllText(path);
        if (change(before) is var after && after != before)
        {
            // The copy keeps the file's mode, and its name is unique because another run may overlap with this one.
            string next = $"{path}.{System.IO.Path.GetRandomFileName()}.new";
            File.Copy(path, next);
            File.WriteAllText(next, after);
            File.Move(next, path, overwrite: true);
            Updated.Add(System.IO.Path.GetRelativePath(Path, path));
        }
    }

    /// <summary>Creates or replaces a file that is not secret. A running member never sees a part of it.</summary>
    /// <param name="file">Relative to the directory. Its own directory must exist.</param>
    /// <param name="content">The new content.</param>
    public void Replace(string file, byte[] content)
    {
        List<string> changes = Has(file) ? Updated : Written;
        string next = $"{PathOf(file)}.{System.IO.Path.GetRandomFileName()}.new";
        File.WriteAllBytes(next, content);
        if (!OperatingSystem.IsWindows())
        {
            // The member may run as another user, who must be able to read the file whatever the umask is.
            File.SetUnixFileMode(
                next, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        }

        File.Move(next, PathOf(file), overwrite: true);
        changes.Add(file);
    }

    /// <summary>Makes a folder, and those above it that are missing, for this user only: there will be keys in it.</summary>
    private static void CreateFolder(string folder)
    {
        if (Directory.Exists(folder))
        {
            return;
        }

        CreateFolder(System.IO.Path.GetDirectoryName(folder)!);
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(folder);
        }
        else
        {
            Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }
}
