using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Configuration;

/// <summary>The variables that limit a Go program, and that an operator may expect to limit netcd too.</summary>
internal static class GoVariables
{
    private static readonly (string Name, string Resource, string Replacement)[] Limits =
    [
        ("GOMEMLIMIT", "memory", "DOTNET_GCHeapHardLimit"),
        ("GOMAXPROCS", "CPU", "DOTNET_PROCESSOR_COUNT"),
    ];

    /// <summary>Warns about each one that is set.</summary>
    public static void Report(IReadOnlyDictionary<string, string> environment, ILog log)
    {
        foreach ((string name, string resource, string replacement) in Limits)
        {
            if (environment.GetValueOrDefault(name) is { Length: > 0 })
            {
                log.Warn(
                    $"{name} has no effect; limit the {resource} of the container or service, or set {replacement}");
            }
        }
    }
}
