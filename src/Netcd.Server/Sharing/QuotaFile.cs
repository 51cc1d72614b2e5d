using System.Text;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Quotas;
using Netcd.Primitives.Checksums;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Sharing;

/// <summary>
/// Keeps the rules of <c>--quota-file</c> in force. It compares contents instead of modification times, because
/// Kubernetes replaces the files of a ConfigMap by switching a symbolic link.
/// </summary>
internal sealed class QuotaFile
{
    private const int MaxBytes = 1 << 20;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);

    private readonly string _path;
    private readonly Action<QuotaRule[]> _apply;
    private readonly ILog _log;
    private string? _seen;
    private string? _loaded;

    /// <summary>Loads the file and starts to follow it. An empty path means that there are no rules.</summary>
    public QuotaFile(
        string path, Action<QuotaRule[]> apply, MemberTasks tasks, TimeProvider clock, MetricRegistry metrics, ILog log)
    {
        (_path, _apply, _log) = (path, apply, log);
        metrics.GaugeFrom(
            "netcd_quota_file_invalid",
            "1 if the quota file cannot be loaded and the previous rules remain in force, and otherwise 0.",
            () => Error.Length > 0 ? 1 : 0);
        if (path.Length > 0)
        {
            Poll();
            tasks.Monitor("quota file", Interval, clock, Poll);
        }
    }

    /// <summary>A hash of the rules in force that ignores their order and spelling, or 0 if there are none.</summary>
    public uint Hash { get; private set; }

    /// <summary>Why the file's current content is not in force, or an empty string.</summary>
    public string Error { get; private set; } = "";

    /// <exception cref="IOException">The file is missing or invalid.</exception>
    public static QuotaRule[] Read(string path) => path.Length == 0 ? [] : Parse(path, TextOf(path));

    private static string TextOf(string path)
    {
        if (Directory.Exists(path))
        {
            throw new IOException($"{path} is a directory; name the file in it");
        }

        using FileStream file = File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        if (!file.CanSeek || file.Length > MaxBytes)
        {
            throw new IOException($"{path} must be a regular file of at most {MaxBytes} bytes");
        }

        try
        {
            using var reader = new StreamReader(file, StrictUtf8);
            char[] text = new char[file.Length];
            return new string(text, 0, reader.ReadBlock(text));
        }
        catch (DecoderFallbackException e)
        {
            throw new IOException($"{path} is not valid text; save it as UTF-8", e);
        }
    }

    private static QuotaRule[] Parse(string path, string text)
    {
        try
        {
            return QuotaRuleParser.Parse(text);
        }
        catch (FormatException e)
        {
            throw new IOException($"{path}: {e.Message}", e);
        }
    }

    private void Poll()
    {
        try
        {
            // A file that is being rewritten is briefly empty or cut short, so new content must be seen twice.
            (string? before, _seen) = (_seen, TextOf(_path));
            if (before is null || before == _seen)
            {
                Load(_seen);
                Error = "";
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (Error != e.Message)
            {
                _log.Warn("failed to load the quota file; the previous rules remain in force", [("error", e.Message)]);
            }

            Error = e.Message;
        }
    }

    private void Load(string text)
    {
        if (text != _loaded)
        {
            QuotaRule[] rules = Parse(_path, text);
            _apply(rules);

            // Rules without a lease limit keep the hash that they have on netcd 0.3.
            string normal = string.Concat(rules.Select(static r =>
                $"{r.Subject} {r.Bytes} {r.Keys} {r.WriteRate}{(r.Leases is null ? "" : $" {r.Leases}")}\n"));
            (_loaded, Hash) = (text, Crc32C.Append(0, Encoding.UTF8.GetBytes(normal)));
            _log.Info("loaded the quota file", [("path", _path), ("rules", rules.Length)]);
        }
    }
}
