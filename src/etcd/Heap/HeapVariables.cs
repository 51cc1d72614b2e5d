using System.Globalization;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Heap;

/// <summary>The environment variables that limit memory.</summary>
/// <param name="variable">Returns an environment variable.</param>
/// <param name="initial">The heap limit that the runtime chose at startup.</param>
internal sealed class HeapVariables(Func<string, string?> variable, long initial)
{
    public const string Runtime = "DOTNET_GCHeapHardLimit";
    public const string Go = "GOMEMLIMIT";

    private const long MiB = 1 << 20;

    // Go's limit is soft, so a value that is far too small goes unnoticed under etcd. Here it would end the member.
    private const long MinGoLimit = 256 * MiB;

    private static readonly string[] Units = ["B", "KiB", "MiB", "GiB", "TiB"];

    /// <summary>The bytes in <c>GOMEMLIMIT</c>, or null if it sets no limit that can work.</summary>
    public long? GoLimit { get; } = ParseSize(variable(Go)?.Trim() ?? "") is >= MinGoLimit and var size ? size : null;

    /// <summary>Whether the user has set the heap's own limit in a way that the runtime has accepted.</summary>
    public bool IsExplicit => variable(Runtime + "Percent") is [_, ..] || IsRuntimeApplied;

    private string RuntimeValue => variable(Runtime)?.Trim() ?? "";

    // Only the runtime that is not native accepts the prefix, so the result decides.
    private bool IsRuntimeApplied =>
        long.TryParse(
            RuntimeValue.Replace("0x", "", StringComparison.OrdinalIgnoreCase), NumberStyles.AllowHexSpecifier, null,
            out long bytes)
        && bytes > 0 && Math.Abs(bytes - initial) <= MiB;

    /// <summary>Warns of each variable that does not do what it seems to.</summary>
    public void Report(ILog log)
    {
        const string Remedy = $"to limit memory, set {Go} instead, for example to 2GiB";
        if (variable(Go)?.Trim() is [_, ..] and not "off" and var text && GoLimit is null)
        {
            log.Warn(
                $"{Go} has no effect; write at least {MinGoLimit / MiB}MiB, as a whole number with B, KiB, MiB, GiB "
                + "or TiB. A number without a unit is bytes",
                [("value", text)]);
        }
        else if (GoLimit is not null && IsExplicit)
        {
            log.Warn($"{Go} has no effect, because {Runtime} or its percentage is set");
        }

        if (RuntimeValue.Length > 0 && !IsRuntimeApplied)
        {
            log.Warn(
                $"{Runtime} has no effect, because it must be bytes in hexadecimal without 0x; {Remedy}",
                [("value", RuntimeValue)]);
        }
        else if (long.TryParse(RuntimeValue, out long asDecimal) && asDecimal % MiB == 0 && initial % MiB != 0)
        {
            log.Warn(
                $"{Runtime} looks decimal, but is read as hexadecimal; {Remedy}", [("heap-limit-bytes", initial)]);
        }
    }

    private static long? ParseSize(string text)
    {
        string unit = text.TrimStart("0123456789".ToCharArray());
        int power = unit == "" ? 0 : Array.FindIndex(Units, u => u.Equals(unit, StringComparison.OrdinalIgnoreCase));
        return power >= 0 && long.TryParse(text[..^unit.Length], out long number) && number > 0
            ? long.CreateSaturating((Int128)number << (10 * power))
            : null;
    }
}
