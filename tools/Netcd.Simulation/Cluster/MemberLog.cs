using System.Globalization;
using System.Text;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Cluster;

/// <summary>Brings a member's log lines into the trace, and reports those that raise a false alarm.</summary>
internal sealed class MemberLog(SimMachine machine, SimCluster cluster) : ILog
{
    public bool IsEnabled(LogLevel level) => cluster.Trace.IsOn || cluster.Advised is not null || level >= LogLevel.Warn;

    public void Write(LogLevel level, string message, ReadOnlySpan<LogField> fields, string caller)
    {
        cluster.Advised?.Invoke(machine, message, Array.Find([.. fields], f => f.Key == "path").Value as string);
        if (Array.Find([.. fields], static field => field.Key == "guard").Value is string guard)
        {
            cluster.Objections.Add((machine, guard));
        }

        bool mayBeDamaged = machine.MustHeal || machine.IsDamaged || machine.LostFilesBefore;
        bool isFalseAlarm = !machine.Disk.IsOff && !cluster.Settings.MayFork
            && (message.Contains("different keys", StringComparison.Ordinal)
                || message.Contains("keys differ", StringComparison.Ordinal)
                || message.Contains("background task", StringComparison.Ordinal)
                || (!mayBeDamaged && message.Contains("damaged", StringComparison.Ordinal)));
        if (!isFalseAlarm && !cluster.Trace.IsOn)
        {
            return;
        }

        var text = new StringBuilder($"log {level}: {message}");
        foreach (LogField field in fields)
        {
            text.Append(CultureInfo.InvariantCulture, $" {field.Key}={(field.Value is Exception e ? e.GetType().Name + ": " + e.Message : field.Value)}");
        }

        cluster.Trace.Line(machine.Name, text.ToString());
        if (isFalseAlarm)
        {
            cluster.Violations.Add("no false alarm", $"{machine.Name}: {text}");
        }
    }
}
