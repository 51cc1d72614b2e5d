using System.Reflection;

namespace Netcd.Primitives;

/// <summary>What this is a build of.</summary>
internal static class ProductVersion
{
    /// <summary>Version of netcd itself.</summary>
    public static string Netcd => Informational.Split('+')[0];

    /// <summary>The commit it was built from; empty without a repository.</summary>
    public static string Commit => Informational.Split('+') is [_, var commit, ..] ? commit : "";

    private static string Informational =>
        typeof(ProductVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "0.0.0";
}
