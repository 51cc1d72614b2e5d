using Google.Protobuf;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Past;
using Netcd.Etcdctl.Transfer;
using Netcd.Primitives;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Commands;

/// <summary>Makes the writes of undelete. If they fail or are interrupted, it saves the remaining keys.</summary>
internal sealed class UndeleteWriter : IDisposable
{
    private readonly ToolContext _context;
    private readonly KeySelection _selection;
    private readonly SuggestedCommands _commands;
    private readonly CancellationTokenSource _interrupted = new();

    public UndeleteWriter(ToolContext context, EtcdClient client, KeySelection selection, SuggestedCommands commands)
    {
        (_context, _selection, _commands) = (context, selection, commands);
        Restoration = new Restoration(new BulkKv(client, _interrupted.Token), Values);
    }

    public ValueSpool Values { get; } = new();

    /// <summary>Takes the keys to write.</summary>
    public Restoration Restoration { get; }

    /// <summary>Writes the keys in stages.</summary>
    /// <param name="stages">The number of keys in each stage.</param>
    /// <param name="pause">The time between two stages.</param>
    /// <param name="report">Receives each outcome.</param>
    public async Task WriteAsync(int[] stages, TimeSpan pause, Action<ByteString, WriteOutcome> report)
    {
        using IDisposable signals = _context.Interrupts.Catch(_interrupted.Cancel);
        try
        {
            foreach ((int index, int count) in stages.Index())
            {
                await Task.Delay(index == 0 ? TimeSpan.Zero : pause, _context.Clock, _interrupted.Token);
                await Restoration.WriteAsync((write, outcome) => report(write.Key, outcome), count);
            }
        }
        catch (OperationCanceledException) when (_interrupted.IsCancellationRequested)
        {
            throw new CommandException(ExitCode.Signaled, "interrupted; run the command again to restore the rest");
        }
        finally
        {
            // The writes so far may have set off a compaction, after which a second run would find nothing.
            if (Restoration.Finished > 0 && stages.Sum() - Restoration.Finished is > 0 and var remaining)
            {
                string path = ShellText.Quote(Save(Restoration.Remaining));
                _context.Warn(
                    $"The {remaining} remaining keys are saved, unencrypted, in case their history is compacted. "
                    + $"To write them, run:\n  {_commands.Complete("etcdctl import")} {path}");
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _interrupted.Dispose();
        Values.Dispose();
    }

    /// <summary>Writes an export that only the user can read, and returns its path.</summary>
    private string Save(IEnumerable<GuardedWrite> writes)
    {
        string path = Path.GetTempFileName();
        using FileStream file = File.OpenWrite(path);
        var export = new ExportWriter(
            new TextOutput(file, isTerminal: false), _selection.Key, _selection.Namespace?.Name);
        foreach (GuardedWrite write in writes)
        {
            export.Write(new KeyValue { Key = write.Key, Value = write.Value, Lease = write.Lease });
        }

        export.End();
        return path;
    }
}
