using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json;
using Netcd.Stress.Probes;

namespace Netcd.Stress.Rewriting;

/// <summary>
/// A temporary copy of the tool's output directory in which the product calls the probes. The tool itself runs from
/// that copy too, so that its clients and scenarios use the rewritten libraries.
/// </summary>
internal sealed class RewrittenCopy(string directory) : AssemblyLoadContext
{
    private const string MapFile = "map.json";

    /// <summary>Returns null unless this code runs from a copy.</summary>
    public static ProgramMap? ReadOwnMap()
    {
        string path = Path.Join(Path.GetDirectoryName(typeof(Probe).Assembly.Location), MapFile);
        return File.Exists(path) ? JsonSerializer.Deserialize<ProgramMap>(File.ReadAllBytes(path)) : null;
    }

    /// <summary>Runs the tool from a new copy, and returns its exit status. A failed run leaves its files.</summary>
    public static int Run(string[] arguments)
    {
        string directory = Directory.CreateTempSubdirectory("netcd-stress-").FullName;

        // Without its list of dependencies, the server loads any assembly in its directory, and so finds the probes.
        foreach (string file in Directory.GetFiles(AppContext.BaseDirectory).Where(static f => !IsDependencyList(f)))
        {
            File.Copy(file, Path.Join(directory, Path.GetFileName(file)));
        }

        File.WriteAllText(Path.Join(directory, MapFile), JsonSerializer.Serialize(Rewriter.Rewrite(directory)));

        // A scenario that fails ends the process, and has no logs that are worth keeping.
        bool isKept = false;
        AppDomain.CurrentDomain.ProcessExit += (_, _) =>
        {
            if (!isKept)
            {
                Directory.Delete(directory, recursive: true);
            }
        };
        Assembly tool = new RewrittenCopy(directory).LoadFromAssemblyName(typeof(Probe).Assembly.GetName());
        int status = (int)tool.EntryPoint!.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [arguments], null)!;
        isKept = status == 1;
        if (isKept)
        {
            Console.Error.WriteLine($"The logs and data of the servers are in {Path.Join(directory, "servers")}.");
        }

        return status;
    }

    /// <inheritdoc/>
    protected override Assembly? Load(AssemblyName assemblyName) =>
        Path.Join(directory, assemblyName.Name + ".dll") is var path && File.Exists(path)
            ? LoadFromAssemblyPath(path)
            : null;

    private static bool IsDependencyList(string file) => file.EndsWith(".deps.json", StringComparison.Ordinal);
}
