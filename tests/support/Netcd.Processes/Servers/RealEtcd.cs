namespace Netcd.Processes;

/// <summary>Real etcd releases on this machine.</summary>
public static class RealEtcd
{
    /// <summary>Environment variable that names the folder with one folder per version.</summary>
    public const string Variable = "NETCD_REAL_ETCD";

    private static readonly Lazy<Dictionary<Version, Toolset>> Found = new(static () => ReleasesIn(Folder));

    /// <summary>The newest 3.4.</summary>
    public static Toolset V34 => Newest(3, 4);

    /// <summary>The newest 3.5.</summary>
    public static Toolset V35 => Newest(3, 5);

    /// <summary>The oldest 3.5 there is (3.5.16 where the script ran): old enough for the defects of its age.</summary>
    public static Toolset OldestV35 => Of(3, 5).First();

    /// <summary>The lines behind 3.5, such as <c>3.6</c>. Debian has none: there are only those that somebody built and put into the folder.</summary>
    public static IReadOnlyList<string> LaterLines =>
        [.. Found.Value.Keys.Where(static v => v >= new Version(3, 6)).Order().Select(static v => $"{v.Major}.{v.Minor}").Distinct()];

    /// <summary>Every release in the folder, by its version.</summary>
    public static IReadOnlyDictionary<Version, Toolset> All => Found.Value;

    /// <summary>The newest release of a line.</summary>
    /// <param name="line">For example <c>3.6</c>.</param>
    public static Toolset OfLine(string line) => Newest(Version.Parse(line).Major, Version.Parse(line).Minor);

    private static string Folder =>
        Environment.GetEnvironmentVariable(Variable) ?? Path.Combine(RepositoryPaths.Root, "artifacts", "real-etcd");

    private static Toolset Newest(int major, int minor) => Of(major, minor).Last();

    private static IEnumerable<Toolset> Of(int major, int minor)
    {
        Toolset[] releases = [.. Found.Value
            .Where(r => r.Key.Major == major && r.Key.Minor == minor)
            .OrderBy(static r => r.Key)
            .Select(static r => r.Value)];
        return releases.Length > 0
            ? releases
            : throw new InvalidOperationException(
                $"There is no upstream etcd {major}.{minor} in {Folder}. Run scripts/real-etcd.sh with that directory, "
                + $"or set {Variable}. A test that needs upstream etcd must be an [ExtendedFact].");
    }

    private static Dictionary<Version, Toolset> ReleasesIn(string folder)
    {
        var releases = new Dictionary<Version, Toolset>();
        foreach (string path in Directory.Exists(folder) ? Directory.GetDirectories(folder) : [])
        {
            string etcd = Path.Combine(path, "etcd");
            string etcdctl = Path.Combine(path, "etcdctl");
            string etcdutl = Path.Combine(path, "etcdutl");
            if (Version.TryParse(Path.GetFileName(path), out Version? version) && File.Exists(etcd) && File.Exists(etcdctl))
            {
                releases[version] = new Toolset(version.ToString(), etcd, etcdctl, File.Exists(etcdutl) ? etcdutl : null);
            }
        }

        return releases;
    }
}
