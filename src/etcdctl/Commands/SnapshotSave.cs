using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Netcd.Client;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.Core.Host.Offline;
using Netcd.Core.Membership;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcdctl.Commands;

/// <summary>
/// Stores the database of a member in a file: into a part file first, which becomes the file when it is complete, checked and on disk.
/// If there is a sink, the snapshot is streamed to it instead.
/// </summary>
internal sealed class SnapshotSave(
    CtlContext context, ServerRelease release, EtcdClient client, string path, SnapshotSink? sink, CurrencyCheck check)
{
    private const int HashSize = 32;
    private const int PageSize = 512;
    private const int Attempts = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly LocalDisk _disk = new();
    private readonly ILog _log = context.LogOf(LogLevel.Info);

    private string Part { get; set; } = path + UnfinishedFile.Suffix;

    /// <summary>Fetches and stores.</summary>
    /// <param name="limit">Canceled when the command's timeout ends.</param>
    /// <returns>Release of the server; empty: it does not tell.</returns>
    /// <exception cref="CommandException">It failed; the file is as it was.</exception>
    public async Task<string> RunAsync(CancellationToken limit)
    {
        using var interrupted = new CancellationTokenSource();

        // A stream leaves nothing to clean up, and a caught signal could not end a write that waits for its reader.
        using IDisposable? signals = sink is null ? context.Interrupts.Catch(interrupted.Cancel) : null;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit, interrupted.Token);
        try
        {
            if (sink is not null)
            {
                return await StreamAsync(sink, stop.Token);
            }

            for (int attempt = 1; ; attempt++)
            {
                try
                {
                    return await FetchAsync(stop.Token);
                }
                catch (RpcException e) when (e.Code == RpcStatusCode.Unavailable && !e.IsLasting && attempt < Attempts)
                {
                    context.Warn($"the transfer was interrupted: {e.Message}; starting again");
                }
            }
        }
        catch (Exception e) when (interrupted.IsCancellationRequested && e is RpcException or OperationCanceledException)
        {
            throw Failed("interrupted");
        }
        catch (RpcException e)
        {
            // Since 3.6 errors of the protocol keep their code here.
            bool hasCode = EtcdErrors.IsKnown(e.Message) && await release.AskAsync(client) != EtcdRelease.V35;
            throw Failed(hasCode ? e.Status.ToString() : ErrorText.Of(e));
        }
        catch (OperationCanceledException)
        {
            throw Failed("context deadline exceeded");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failed(e is FileNotFoundException ? $"could not open {Part} ({e.Message})" : $"could not write {Part}: {e.Message}");
        }
    }

    private async Task<string> FetchAsync(CancellationToken cancellation)
    {
        string version = "";
        long started = context.Clock.GetTimestamp();
        string endpoint = client.Options.Endpoints[0];
        using var unfinished = UnfinishedFile.Create(_disk, path);
        IDiskFile file = unfinished.File;
        Part = file.Path;
        _log.Info("created temporary db file", [("path", Part)]);
        _log.Info("fetching snapshot", [("endpoint", endpoint)]);
        _log.Info("opened snapshot stream; downloading", [("logger", "client")]);
        var progress = new ProgressLine(context, "snapshot");
        long length = 0;
        await foreach (SnapshotResponse piece in DownloadAsync(cancellation))
        {
            file.Write(piece.Blob.Span, length);
            length += piece.Blob.Length;
            version = piece.Version.Length > 0 ? piece.Version : version;
            progress.Show(length, length + (long)piece.RemainingBytes);
        }

        progress.End();
        _log.Info("completed snapshot read; closing", [("logger", "client")]);
        Check(file);
        file.Sync();
        _log.Info(
            "fetched snapshot",
            [
                ("endpoint", endpoint), ("size", HumanBytes.Format((ulong)length)),
                ("took", context.Clock.GetElapsedTime(started)),
            ]);
        KeepNewerFile();
        unfinished.Publish();
        _log.Info("saved", [("path", path)]);
        return version;
    }

    /// <summary>A member that is cut off or has lost its data must not destroy the last good backup.</summary>
    private void KeepNewerFile()
    {
        long existing = SnapshotFile.RevisionOf(_disk, path);
        if (existing == 0 || (SnapshotFile.RevisionOf(_disk, Part) is var fetched && fetched >= existing))
        {
            return;
        }

        string kept = $"{path}.revision-{existing}";
        for (int number = 2; Path.Exists(kept); number++)
        {
            kept = $"{path}.revision-{existing}.{number}";
        }

        _disk.Rename(path, kept);
        context.Warn(
            $"Warning: the member is at revision {fetched}, but {path} had revision {existing}. That file may have the "
            + $"only copy of some writes, so it is kept as {kept}");
    }

    /// <summary>What has been written cannot be taken back, so an interrupted transfer is not repeated.</summary>
    private async Task<string> StreamAsync(SnapshotSink target, CancellationToken cancellation)
    {
        string version = "";
        long length = 0;
        var progress = new ProgressLine(context, "snapshot");
        await foreach (SnapshotResponse piece in DownloadAsync(cancellation))
        {
            target.Write(piece.Blob.Span);
            length += piece.Blob.Length;
            version = piece.Version.Length > 0 ? piece.Version : version;
            progress.Show(length, length + (long)piece.RemainingBytes);
        }

        progress.End();
        target.Complete();
        return version;
    }

    /// <summary>Waits for a member that is not serving yet, for the longer of the dial and command timeouts.</summary>
    private async IAsyncEnumerable<SnapshotResponse> DownloadAsync(
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        EtcdClientOptions options = client.Options;
        TimeSpan limit =
            options.RequestTimeout > options.DialTimeout ? options.RequestTimeout.Value : options.DialTimeout;
        long started = context.Clock.GetTimestamp();
        for (bool isFirst = true; ; isFirst = false)
        {
            await using IAsyncEnumerator<SnapshotResponse> pieces =
                client.Maintenance.SnapshotAsync(cancellation).GetAsyncEnumerator(cancellation);
            bool hasPiece;
            try
            {
                await check.RunAsync(cancellation);
                hasPiece = await pieces.MoveNextAsync();
            }
            catch (RpcException e) when (e.Code == RpcStatusCode.Unavailable && !e.IsLasting)
            {
                if (context.Clock.GetElapsedTime(started) >= limit)
                {
                    throw Failed(ErrorText.Of(e));
                }

                if (isFirst)
                {
                    string cause = ErrorText.CauseOf(e.Message);
                    context.Warn($"Waiting up to {GoDuration.Format(limit)} for {options.Endpoints[0]}: {cause}");
                }

                await Task.Delay(RetryDelay, context.Clock, cancellation);
                continue;
            }

            for (; hasPiece; hasPiece = await pieces.MoveNextAsync())
            {
                if (SnapshotNote.OmitsV2(pieces.Current))
                {
                    context.Warn($"Warning: {SnapshotNote.OmitsV2Text}");
                }

                yield return pieces.Current;
            }

            yield break;
        }
    }

    /// <summary>Reads the file again: what counts is what arrived there.</summary>
    /// <exception cref="IOException">Its checksum is missing or does not fit.</exception>
    internal static void Check(IDiskFile file)
    {
        long content = file.Length - HashSize;
        if (content < 0 || content % PageSize != 0)
        {
            throw new IOException($"sha256 checksum not found [bytes: {content + HashSize}]");
        }

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        byte[] buffer = new byte[64 * 1024];
        for (long at = 0; at < content;)
        {
            int read = file.Read(buffer.AsSpan(0, (int)Math.Min(content - at, buffer.Length)), at);
            if (read == 0)
            {
                throw new IOException($"the file was truncated to {at} bytes");
            }

            hash.AppendData(buffer, 0, read);
            at += read;
        }

        byte[] expected = new byte[HashSize];
        if (file.Read(expected, content) != HashSize || !hash.GetHashAndReset().AsSpan().SequenceEqual(expected))
        {
            throw new IOException("checksum mismatch: the snapshot was damaged in transfer");
        }
    }

    private static CommandException Failed(string problem) => new(ExitCode.Interrupted, problem);
}
