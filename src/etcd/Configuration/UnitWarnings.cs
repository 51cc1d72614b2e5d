using Netcd.Etcd.Flags;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Configuration;

/// <summary>Warns about numbers that are valid, but were probably meant in another unit.</summary>
internal static class UnitWarnings
{
    public static void Write(FlagSettings settings, ILog log)
    {
        foreach (FlagSetting setting in settings.All)
        {
            long number = long.CreateSaturating(setting.Value.Number);
            if (SurprisingUnit(setting.Spec, number, settings.FromFile) is { } unit)
            {
                log.Warn(
                    $"this setting is a number of {unit}, so its value is probably a mistake",
                    [("setting", setting.Origin), ("value", setting.Value.Text)]);
            }
        }
    }

    private static string? SurprisingUnit(FlagSpec spec, long number, bool isInFile) => (spec, number) switch
    {
        ({ Kind: FlagKind.Duration, IsOwn: false }, > 0 and < 1_000_000) when isInFile => "nanoseconds",
        ({ Name: "election-timeout" }, > 0 and < 100) => "milliseconds",
        ({ Unit: FlagUnit.Bytes }, > 0 and <= 16_384) => "bytes",
        ({ Unit: FlagUnit.Megabytes }, >= 1_000_000) => "megabytes",
        _ => null,
    };
}
