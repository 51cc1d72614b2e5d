using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.Primitives;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Audit;

/// <summary>Keeps the events that the rules ask for. No request waits for the file: what it cannot take is counted, and the file says so later. Thread-safe.</summary>
internal sealed class AuditLog : IAsyncDisposable
{
    private const int BytesPerWrite = 64 << 10;

    private static readonly long MaxWaitingBytes =
        MemoryPlan.AuditBacklog.Of(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    private static readonly TimeSpan FlushInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);
    private static readonly JsonWriterOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly AuditOptions _options;
    private readonly HashSet<string> _kinds;
    private readonly (ByteString Start, ByteString End)[] _skipped;
    private readonly ILogSink _file;
    private readonly TimeProvider _clock;
    private readonly ILog _log;
    private readonly Counter _lost;
    private readonly ConcurrentQueue<byte[]> _lines = new();
    private readonly TaskCompletionSource _stop = new();
    private readonly Task _writing;
    private long _waitingBytes;
    private long _lostAsTold;
    private bool _isFailing;

    /// <summary>Begins to write to a file, which it closes at its end.</summary>
    public AuditLog(AuditOptions options, ILogSink file, TimeProvider clock, MetricRegistry metrics, ILog log)
    {
        (_options, _file, _clock, _log) = (options, file, clock, log);
        _kinds = new HashSet<string>(options.Requests, StringComparer.OrdinalIgnoreCase);
        _skipped = [.. options.SkipPrefixes.Where(static prefix => prefix.Length > 0).Select(static prefix => KeyRange.Prefix(prefix)).Select(static range => ((ByteString)range.Start, (ByteString)range.End))];
        _lost = metrics.Counter("netcd_audit_lost_events_total",
            "Total number of events that could not be written to the audit log.");
        _writing = Task.Factory
            .StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .Observe(log, "audit log");
    }

    /// <summary>Whether an event is worth describing. A transaction may still turn out to be a read.</summary>
    public bool MayKeep(AuditEvent line) => line.IsDenied || _kinds.Contains(line.Kind) || _kinds.Contains(AuditEvent.Reads);

    /// <summary>Keeps an event, unless the rules leave it out.</summary>
    public void Write(AuditEvent line)
    {
        if (!Keeps(line))
        {
            return;
        }

        if (Volatile.Read(ref _waitingBytes) > MaxWaitingBytes)
        {
            _lost.Add();
            return;
        }

        byte[] text = Encode(line);
        Interlocked.Add(ref _waitingBytes, text.Length);
        _lines.Enqueue(text);
    }

    /// <summary>Writes what waits and closes the file.</summary>
    public async ValueTask DisposeAsync()
    {
        _stop.TrySetResult();
        await _writing.WaitAsync(StopLimit, _clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_writing.IsCompleted)
        {
            _log.Error(
                "the audit log does not accept writes; the remaining events are lost",
                [("path", _options.Path), ("events", _lines.Count)]);
        }
    }

    private bool Keeps(AuditEvent line)
    {
        if (line.IsDenied && _kinds.Contains(AuditEvent.Denied))
        {
            return true;
        }

        bool isSkipped = _options.SkipUsers.Contains(line.User) || (line.Keys.Count > 0 && line.Keys.TrueForAll(range => IsSkipped(range.Key, range.End)));
        return _kinds.Contains(line.Kind) && (line.Kind == AuditEvent.Admin || !isSkipped);
    }

    /// <summary>A range that begins in a skipped prefix and reaches beyond it is kept. An end of one zero byte means no end.</summary>
    private bool IsSkipped(ByteString key, ByteString end) =>
        end.Span is not [0] && Array.Exists(_skipped, prefix => key.Span.StartsWith(prefix.Start.Span) && end.Span.SequenceCompareTo(prefix.End.Span) <= 0);

    private byte[] Encode(AuditEvent line)
    {
        var buffer = new ArrayBufferWriter<byte>(512);
        using (var json = new Utf8JsonWriter(buffer, Json))
        {
            line.WriteTo(json, _clock.GetUtcNow(), _options.IncludesValues);
        }

        return [.. buffer.WrittenSpan, (byte)'\n'];
    }

    private void Run()
    {
        using var closing = _file as IDisposable;
        var batch = new ArrayBufferWriter<byte>();
        for (bool isLast = false; !isLast;)
        {
            isLast = _stop.Task.Wait(FlushInterval);
            while (!_lines.IsEmpty)
            {
                WriteBatch(batch);
            }
        }
    }

    private void WriteBatch(ArrayBufferWriter<byte> batch)
    {
        batch.ResetWrittenCount();
        long lost = _lost.Value;
        if (lost > _lostAsTold)
        {
            // A write that failed may have left half a line.
            batch.Write(_isFailing ? "\n"u8 : []);
            batch.Write(Encode(new AuditEvent { Request = "", Kind = AuditEvent.Admin, User = null, Outcome = "Lost", Error = $"events not written: {lost - _lostAsTold}" }));
        }

        int count = 0;
        for (; batch.WrittenCount < BytesPerWrite && _lines.TryDequeue(out byte[]? line); count++)
        {
            batch.Write(line);
            Interlocked.Add(ref _waitingBytes, -line.Length);
        }

        if (TryWrite(batch.WrittenSpan))
        {
            (_lostAsTold, _isFailing) = (lost, false);
            return;
        }

        if (!_isFailing)
        {
            _log.Error(
                "cannot write the audit log; events are lost until its disk has free space and its directory is "
                + "writable",
                [("path", _options.Path)]);
        }

        _isFailing = true;
        _lost.Add(count);
    }

    /// <summary>
    /// An exception must not end the writer, because later events would be neither written nor counted.
    /// </summary>
    private bool TryWrite(ReadOnlySpan<byte> lines)
    {
        try
        {
            return _file.Write(lines);
        }
        catch (Exception e)
        {
            if (!_isFailing)
            {
                _log.Error("unexpected audit log failure", [("path", _options.Path), ("error", e.Message)]);
            }

            return false;
        }
    }
}
