using Google.Protobuf;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Session;
using Netcd.Etcdctl.Transfer;
using Netcd.Primitives;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Undo;

/// <summary>Writes and checks an undo. If it fails or is interrupted, it saves the remaining keys.</summary>
internal sealed class UndeleteWriter : IDisposable
{
    private const int MaxListed = 20;
    private const string Resumption = "run the command again to restore the rest";

    private readonly ToolContext _context;
    private readonly UndoRequest _request;
    private readonly CancellationTokenSource _interrupted = new();

    public UndeleteWriter(ToolContext context, EtcdClient client, UndoRequest request)
    {
        (_context, _request, Kv) = (context, request, new(client, _interrupted.Token));
        Writes = new(Kv, Keys);
    }

    public BulkKv Kv { get; }

    /// <summary>Takes the earlier values.</summary>
    public PastKeys Keys { get; } = new(new());

    /// <summary>Takes the plan.</summary>
    public ObjectWrites Writes { get; }

    /// <inheritdoc cref="Restoration.Recreated"/>
    public HashSet<ByteString> Recreated { get; } = [];

    /// <summary>The writes that were made, or that would be in a dry run.</summary>
    public List<PlannedWrite> Restored { get; } = [];

    /// <summary>The writes that another client has come before.</summary>
    public List<PlannedWrite> Conflicts { get; } = [];

    /// <summary>The number of keys that were skipped because of their lease.</summary>
    public int Expired { get; private set; }

    public static string NameOf(ByteString key) => TerminalText.Printable(key.ToStringUtf8());

    /// <summary>Says which keys did not stay.</summary>
    public static string Describe(List<string> losses) => "the restore did not last: "
        + TerminalText.Printable(string.Join(", ", losses.Take(MaxListed)))
        + (losses.Count > MaxListed ? $" and {losses.Count - MaxListed} more" : "");

    /// <summary>Refuses the plan if an object would do harm, unless the rest is of use without it.</summary>
    /// <param name="command">The command to run after the remedy.</param>
    /// <exception cref="CommandException">The plan is refused.</exception>
    public void RefuseHazards(string command)
    {
        if (Writes.Hazards.FindAll(static hazard => !hazard.IsIsolated) is [var first, ..] all)
        {
            all.Skip(1).Take(MaxListed).ToList().ForEach(it => _context.Warn($"Refused {NameOf(it.Object.Key)}."));
            throw new CommandException(
                ExitCode.Error,
                $"nothing was restored because of {TerminalText.Printable(first.ToString())}. Then run:{command}");
        }
    }

    /// <summary>Reports a key that is not written.</summary>
    public void Skip(ByteString key, WriteOutcome reason)
    {
        Expired += reason == WriteOutcome.LeaseExpired ? 1 : 0;
        string why =
            reason == WriteOutcome.Conflict ? "it exists again" : "its lease is gone, or it is a released lock";
        _context.Complain($"Skipped {NameOf(key)}: {why}.\n");
    }

    /// <summary>Writes the plan, unless this is a dry run, and describes the keys that did not stay.</summary>
    /// <param name="firstPause">The time after the first stage, or null for the usual one.</param>
    public async Task<List<string>> WriteAsync(TimeSpan? firstPause = null)
    {
        List<List<PlannedWrite>> stages = Writes.Stages();
        if (_request.IsDryRun)
        {
            stages.ForEach(stage => stage.ForEach(write => Report(write, WriteOutcome.Written)));
            return [];
        }

        int pauses = 0;
        await WriteAsync(new Restoration(Kv, Keys, stages)
        {
            Recreated = Recreated,
            Pause = () => Writes.PauseAsync(_context.Clock, pauses++ == 0 ? firstPause : null, _interrupted.Token),
        });
        _context.Out.Flush();
        return await Writes.CheckAsync(Restored, _context.Clock);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _interrupted.Dispose();
        Keys.Dispose();
    }

    private async Task WriteAsync(Restoration restoration)
    {
        using IDisposable signals = _context.Interrupts.Catch(_interrupted.Cancel);
        try
        {
            await restoration.WriteAsync(Report);
        }
        catch (OperationCanceledException) when (_interrupted.IsCancellationRequested)
        {
            throw new CommandException(ExitCode.Signaled, $"interrupted; {Resumption}");
        }
        catch (RpcException e) when (Restored.Count > 0)
        {
            throw new CommandException(ExitCode.Error, $"{ErrorText.Of(e)}; {Resumption}");
        }
        finally
        {
            // The writes so far may have set off a compaction, after which a second run would find nothing.
            if (restoration.Finished > 0 && restoration.Remaining.Any())
            {
                (string path, long count) = Save(restoration.Remaining);
                _context.Warn(
                    $"The {count} remaining keys are saved, unencrypted, in case their history is compacted. "
                    + $"To write them, run:\n  {_request.Tool}import {(_request.Overwrites ? "--overwrite " : "")}"
                    + ShellText.Quote(path));
            }
        }
    }

    private void Report(PlannedWrite write, WriteOutcome outcome)
    {
        if (outcome == WriteOutcome.Written)
        {
            Restored.Add(write);
            _context.Out.Line(NameOf(Keys.KeyAt(write.Index)));
        }
        else if (Writes.Objects.GetValueOrDefault(write)?.IsGenerated != true)
        {
            Conflicts.AddRange(outcome == WriteOutcome.Conflict ? [write] : []);
            Skip(Keys.KeyAt(write.Index), outcome);
        }
    }

    /// <summary>Writes an export that only the user can read.</summary>
    private (string Path, long Count) Save(IEnumerable<GuardedWrite> writes)
    {
        string path = Path.GetTempFileName();
        using FileStream file = File.OpenWrite(path);
        var export = new ExportWriter(
            new TextOutput(file, isTerminal: false), _request.Selection.Key, _request.Selection.Namespace?.Name);
        foreach (GuardedWrite write in writes)
        {
            export.Write(new KeyValue { Key = write.Key, Value = write.Value, Lease = write.Lease });
        }

        export.End();
        return (path, export.Count);
    }
}
