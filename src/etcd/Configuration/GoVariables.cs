using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Configuration;

/// <summary>The variables that limit a Go program, but not netcd.</summary>
internal static class GoVariables
{
    /// <summary>Warns about each one that is set.</summary>
    public static void Report(IReadOnlyDictionary<string, string> environment, ILog log)
    {
        if (environment.GetValueOrDefault("GOMAXPROCS") is { Length: > 0 })
        {
            log.Warn(
                "GOMAXPROCS has no effect; limit the CPU of the container or service, or set DOTNET_PROCESSOR_COUNT");
        }
    }
}
