using System.Reflection;

namespace Netcd.Processes;

/// <summary>Paths that the build wrote into this assembly.</summary>
public static class RepositoryPaths
{
    /// <summary>Top of the repository.</summary>
    public static string Root { get; } = Path.GetFullPath(Metadata("RepositoryRoot"));

    /// <summary>Test data next to the test assembly.</summary>
    public static string TestData { get; } = Path.Combine(AppContext.BaseDirectory, "testdata");

    /// <summary>Returns the executable that this build made of a project, such as <c>src/etcd</c>.</summary>
    public static string Executable(string project) =>
        Path.Join(Root, project, Metadata("OutputDirectory"), Path.GetFileName(project))
        + (OperatingSystem.IsWindows() ? ".exe" : "");

    private static string Metadata(string key)
    {
        foreach (AssemblyMetadataAttribute attribute in typeof(RepositoryPaths).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>())
        {
            if (attribute.Key == key && attribute.Value is { } value)
            {
                return value;
            }
        }

        throw new InvalidOperationException($"the test project does not set the assembly metadata {key}");
    }
}
