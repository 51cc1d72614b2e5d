using System.Text;
using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.CommandLine.Output;
using Netcd.Diagnosis.Answers;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Mvcc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Keys;

namespace Netcd.Etcdctl.Output;

/// <summary>Prints the changes of a key as they arrive, newest first. Its JSON is that of the console's API.</summary>
internal sealed class HistoryPrinter(TextOutput output, OutputFormat format, ObjectText objects)
{
    private const int LongestValue = 100;

    private readonly bool _isJson = ChangePrinter.IsJson(format, "history");

    /// <summary>The Kubernetes object of the last line. It is printed once the value before it is known.</summary>
    private KeyValue? _object;

    public long Count { get; private set; }

    /// <summary>The number of changes without a time.</summary>
    public long Undated { get; private set; }

    /// <summary>Prints a change.</summary>
    /// <param name="pair">The key after the change. Its version is 0 if it was deleted.</param>
    /// <param name="time">When it happened, or null if that is not known.</param>
    /// <param name="isExact">Whether the time is exact enough to show its milliseconds.</param>
    public void Print(KeyValue pair, DateTimeOffset? time, bool isExact)
    {
        if (!_isJson)
        {
            PrintDifference(pair, _object);
            _object = objects.LinesOf(pair.Value) is null ? null : pair;
        }

        bool showsValue = !_isJson && pair.Version > 0 && _object is null;
        PrintChange(pair, time, isExact, key: null, showsValue ? " " + Short(pair.Value) : "");
    }

    /// <summary>Prints a change of one of several keys, with its key in place of its value.</summary>
    public void PrintNamed(KeyValue pair, DateTimeOffset? time, bool isExact) =>
        PrintChange(pair, time, isExact, pair.Key, " " + TerminalText.Printable(pair.Key.ToStringUtf8()));

    /// <summary>Prints how a Kubernetes object differs from the version before it, or else all of it.</summary>
    public void PrintDifference(KeyValue? before, KeyValue? after)
    {
        if (_isJson || after is null || objects.LinesOf(after.Value) is not { } all)
        {
            return;
        }

        bool isPrevious = before?.CreateRevision == after.CreateRevision && before.Version == after.Version - 1;
        IEnumerable<string> lines = (isPrevious ? objects.Compare(before!.Value, after.Value) : null)
            ?? all.Select(line => $"{(after.Version == 1 ? '+' : ' ')} {line}");
        foreach (string line in lines)
        {
            output.Line(line);
        }
    }

    /// <summary>Completes the output.</summary>
    /// <param name="compactedAt">The revision before which the changes are compacted, or 0.</param>
    /// <param name="isComplete">Whether no later change is missing.</param>
    /// <param name="newest">The chain with which the backup ends, or null if the changes come from the cluster.</param>
    public void End(long compactedAt, bool isComplete, Chain? newest)
    {
        PrintDifference(before: null, _object);
        if (_isJson)
        {
            string end = newest is null
                ? ""
                : $",\"backupEnd\":{{\"revision\":{newest.LastRevision},\"at\":{newest.End.ToUnixTimeMilliseconds()}}}";
            output.Line(new JsonText().Raw(Count == 0 ? ChangePrinter.Start : "").Raw("],\"compactedAt\":")
                .Number(compactedAt).Raw(",\"isComplete\":").Bool(isComplete).Raw($",\"isLocal\":false{end}}}").Utf8);
        }
    }

    private static string Short(ByteString value)
    {
        string text =
            TerminalText.Printable(Encoding.UTF8.GetString(value.Span[..Math.Min(value.Length, LongestValue)]));
        return value.Length > LongestValue ? $"{text} … ({HumanBytes.Format((ulong)value.Length)})" : text;
    }

    private void PrintChange(KeyValue pair, DateTimeOffset? time, bool isExact, ByteString? key, string detail)
    {
        if (_isJson)
        {
            ChangeAnswer change = pair.Version == 0
                ? new(pair.ModRevision, "delete", null, 0, null)
                : new(pair.ModRevision, "put", pair.Value.ToByteArray(), pair.Version, LeaseIds.ToText(pair.Lease));
            output.Write(Count == 0 ? ChangePrinter.Start : ",");
            output.Write(key is null ? "{" : $"{{\"key\":\"{key.ToBase64()}\",");
            output.Write(JsonProperties.BytesOf(change with { At = time?.ToUnixTimeMilliseconds() }).Span[1..]);
        }
        else
        {
            string when = time is not { } known ? "-" : isExact ? BackupTime.Show(known) : $"{known.UtcDateTime:s}Z";
            string kind = pair.Version switch { 0 => "deleted", 1 => "created", _ => "changed" };
            output.Line($"{pair.ModRevision} {when} {kind}{detail}");
        }

        Count++;
        Undated += time is null ? 1 : 0;
    }
}
