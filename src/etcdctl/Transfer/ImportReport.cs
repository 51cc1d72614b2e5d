using Google.Protobuf;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Output;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Transfer;

/// <summary>Counts the outcomes of an import, and lists the keys that it did not write. Thread-safe.</summary>
internal sealed class ImportReport(ToolContext context, ChangePrinter printer, bool isDryRun)
{
    private readonly Lock _gate = new();
    private readonly KeySample _replaced = new();
    private readonly KeySample _deleted = new();
    private readonly OrderedDictionary<string, long> _counts = new(
        ((string[])["created", "changed", "deleted", "unchanged", "different", "conflicting", "skipped"])
        .Select(static kind => KeyValuePair.Create(kind, 0L)));

    /// <summary>The number of keys that were written, or that would be in a dry run.</summary>
    public long Written => _counts["created"] + _counts["changed"] + _counts["deleted"];

    public void Omitted(ByteString key, Omission reason) => Add(
        reason switch
        {
            Omission.Equal => "unchanged",
            Omission.Different => "different",
            Omission.Leased => "kept",
            _ => "skipped",
        },
        reason == Omission.Equal ? null : key);

    /// <summary>Shows a planned write if this is a dry run.</summary>
    public void Planned(GuardedWrite write, KeyValue? current)
    {
        if (isDryRun)
        {
            Add(
                KindOf(write),
                write.Key,
                current is null ? null : new EtcdEntry(write.Key, current.Value, current.ModRevision),
                write.Value is null ? null : new EtcdEntry(write.Key, write.Value, 0));
        }
    }

    public void Attempted(GuardedWrite write, WriteOutcome outcome)
    {
        if (outcome == WriteOutcome.Written)
        {
            lock (_gate)
            {
                Add(KindOf(write));
                (write.Value is null ? _deleted : write.ModRevision == 0 ? null : _replaced)?.Add(write.Key);
            }
        }
        else
        {
            Add(outcome == WriteOutcome.Conflict ? "conflicting" : "skipped", write.Key);
        }
    }

    /// <summary>Prints the totals and the next steps, and returns the exit code.</summary>
    public int Finish()
    {
        printer.End(_counts);
        string totals = string.Join(", ", _counts.Where(static c => c.Value > 0).Select(c => $"{c.Value} {c.Key}"));
        context.Complain($"{(isDryRun ? "Dry run" : "Import")}: {(totals.Length > 0 ? totals : "no keys")}.\n");
        Advise("different", "Keys with a different value are left alone. To replace them, add --overwrite.");
        Advise("conflicting", "Another client changed the conflicting keys. Review them, and run the command again.");
        Advise("skipped", "Locks and keys whose lease is gone are skipped. To import them, add --include-expired.");
        Advise("kept", "Keys with a lease belong to a running client, and are kept. To prune them too, add --force.");
        bool isAllSkipped = _counts["skipped"] > 0 && Written + _counts["unchanged"] == 0;
        bool differs = _counts["different"] + _counts["conflicting"] > 0 || (isDryRun && Written > 0);
        return differs || isAllSkipped ? ExitCode.Error : ExitCode.Success;
    }

    /// <summary>Names the first keys that were replaced or deleted, and returns whether there are any.</summary>
    public bool NameLosses()
    {
        Advise("changed", $"Replaced {_replaced}");
        Advise("deleted", $"Deleted {_deleted}");
        return _replaced.Count + _deleted.Count > 0;
    }

    private static string KindOf(GuardedWrite write) =>
        write.Value is null ? "deleted" : write.ModRevision == 0 ? "created" : "changed";

    private void Advise(string kind, string advice)
    {
        if (_counts.GetValueOrDefault(kind) > 0)
        {
            context.Warn(advice);
        }
    }

    private void Add(string kind, ByteString? listed = null, EtcdEntry? before = null, EtcdEntry? after = null)
    {
        lock (_gate)
        {
            _counts[kind] = _counts.GetValueOrDefault(kind) + 1;
            if (listed is not null)
            {
                printer.Print(kind, listed, before, after);
                if (context.Out.IsTerminal)
                {
                    context.ShowProgress("");
                    context.Out.Flush();
                }
            }
        }
    }
}
