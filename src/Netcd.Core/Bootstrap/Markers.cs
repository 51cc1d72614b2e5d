using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Netcd.Primitives.Checksums;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>Owns the markers of one data directory. Thread-safe, and only changes block on the disk.</summary>
/// <remarks>
/// Markers describe one WAL, which the record <c>member/markers</c> names. They are void if that WAL was replaced:
/// the present one has another owner, or it has no entry from a leader although the record does not say so. Only
/// <see cref="Marker.LostData"/> outlasts its WAL, because it is about a member ID. A file without lines is empty and
/// not damaged: netcd 0.9 leaves one behind when it finishes a rejoin.
/// </remarks>
internal sealed class Markers
{
    private const string Version = "version 1";
    private const string Unused = "wal unused";
    private const string OwnerPrefix = "owner ";

    private static readonly Marker[] All = Enum.GetValues<Marker>();

    private readonly Lock _gate = new();
    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly string _walPath;
    private readonly MarkerFile _record;
    private volatile ImmutableDictionary<Marker, string[]> _lines = ImmutableDictionary<Marker, string[]>.Empty;
    private (WalMetadata Owner, bool IsUsed)? _wal;
    private bool _areVoid;
    private bool _hasOldFiles;
    private bool _isClosed;

    /// <summary>Reads the markers, and changes no file.</summary>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public Markers(IDisk disk, string dataDirectory, string? walPath = null)
    {
        (_disk, _directory, _walPath) = (disk, dataDirectory, walPath ?? dataDirectory + "/member/wal");
        _record = new MarkerFile(disk, dataDirectory, "markers");
        string[]? stored = _record.Read();
        string[] record = stored is [Version, .. var body, var last] && last == ChecksumOf(stored[..^1]) ? body : [];
        _wal = ReadWal();
        _areVoid = _wal is var (owner, isUsed) && (!(isUsed || record.Contains(Unused))
            || record.Any(line => line.StartsWith(OwnerPrefix, StringComparison.Ordinal) && line != LineOf(owner)));
        DamagedFile = stored is [_, ..] && record.Length == 0 && !_areVoid ? _record.Path : null;
        foreach (Marker marker in All.Where(marker => !_areVoid || marker == Marker.LostData))
        {
            // An old file is newer than the record, because it was deleted when the record took it over.
            string prefix = NameOf(marker) + " ";
            string[]? file = FileOf(marker).Read();
            string[] lines = file ?? [.. record.Where(line => line.StartsWith(prefix, StringComparison.Ordinal))
                .Select(line => line[prefix.Length..])];
            _hasOldFiles |= file is not null && IsInRecord(marker);
            if (lines.Length > 0 && IsValid(marker, lines))
            {
                _lines = _lines.Add(marker, lines);
            }
            else if (lines.Length > 0)
            {
                DamagedFile ??= file is null ? _record.Path : FileOf(marker).Path;
            }
        }
    }

    /// <summary>A file that is damaged or of a later version, or null. Its markers count as missing.</summary>
    public string? DamagedFile { get; }

    /// <summary>Returns the lines of a marker, or none if it is not set.</summary>
    public string[] this[Marker marker] => _lines.GetValueOrDefault(marker, []);

    public bool Has(Marker marker) => _lines.ContainsKey(marker);

    /// <summary>Returns the file that holds a marker.</summary>
    public string PathOf(Marker marker) => IsInRecord(marker) ? _record.Path : FileOf(marker).Path;

    /// <summary>Sets a marker durably. Without lines, it deletes the marker.</summary>
    /// <exception cref="IOException">The disk failed, or the member has stopped.</exception>
    public void Write(Marker marker, params IEnumerable<string> lines)
    {
        string[] content = [.. lines.Select(static line => line.ReplaceLineEndings(" "))];
        lock (_gate)
        {
            if (!content.SequenceEqual(this[marker]))
            {
                Save(content.Length > 0 ? _lines.SetItem(marker, content) : _lines.Remove(marker), marker);
            }
        }
    }

    /// <inheritdoc cref="Write"/>
    public void Delete(Marker marker) => Write(marker);

    /// <summary>Deletes the files of void markers, and moves those of earlier releases into the record.</summary>
    /// <param name="isNewWal">Whether a WAL is about to be created, which makes the markers void.</param>
    public void Settle(bool isNewWal = false)
    {
        lock (_gate)
        {
            if (_areVoid || isNewWal)
            {
                // The record goes last, because it is the evidence that the other files are void.
                _lines = _lines.RemoveRange(All.Where(static marker => marker != Marker.LostData));
                Array.ForEach([.. All.Except([Marker.LostData]).Select(FileOf), _record], static file => file.Delete());
                (_areVoid, _hasOldFiles) = (false, false);
            }
            else if (_hasOldFiles)
            {
                WriteRecord(_lines);
                Array.ForEach([.. All.Where(IsInRecord).Select(FileOf)], static file => file.Delete());
                _hasOldFiles = false;
            }
        }
    }

    /// <summary>Refuses further changes, so that a late task cannot overwrite the record of the next start.</summary>
    public void Close() => Volatile.Write(ref _isClosed, true);

    /// <summary>Returns the last line of a text with a checksum.</summary>
    public static string ChecksumOf(string[] lines) =>
        $"crc {Crc32C.Append(0, Encoding.UTF8.GetBytes(string.Join('\n', lines))):x8}";

    private static bool IsInRecord(Marker marker) => marker >= Marker.BootstrapId;

    private static string NameOf(Marker marker) => JsonNamingPolicy.KebabCaseLower.ConvertName(marker.ToString());

    private static string LineOf(WalMetadata owner) => OwnerPrefix + StoredBootstrap.NameOf(owner);

    private static bool IsValid(Marker marker, string[] lines) => marker switch
    {
        Marker.LostData or Marker.Removed => LostDataVerdict.Parse(lines) is not null,
        Marker.Takeover => TakeoverRecord.Parse(lines) is not null,
        Marker.Repair => RepairRecord.Parse(lines) is not null,
        Marker.BootstrapId => lines[^1] == ChecksumOf(lines[..^1]),
        Marker.TakeoverRefused => lines.Length == 2,
        Marker.DivergenceRepair => DateTimeOffset.TryParse(lines[0], CultureInfo.InvariantCulture, out _),
        _ => true,
    };

    private MarkerFile FileOf(Marker marker) => new(_disk, _directory, NameOf(marker));

    private void Save(ImmutableDictionary<Marker, string[]> lines, Marker changed)
    {
        if (Volatile.Read(ref _isClosed))
        {
            throw new IOException($"cannot write {PathOf(changed)}, because the member has stopped");
        }

        Settle();
        if (IsInRecord(changed) || lines.ContainsKey(changed))
        {
            WriteRecord(lines);
        }

        if (!IsInRecord(changed))
        {
            FileOf(changed).Write(lines.GetValueOrDefault(changed, []));
        }

        _lines = lines;
    }

    private void WriteRecord(ImmutableDictionary<Marker, string[]> markers)
    {
        _wal = _wal is { IsUsed: true } ? _wal : ReadWal();
        string[] lines =
        [
            Version,
            _wal is { IsUsed: true } ? "wal used" : Unused,
            .. _wal is var (owner, _) ? [LineOf(owner)] : Array.Empty<string>(),
            .. All.Where(IsInRecord).SelectMany(
                marker => markers.GetValueOrDefault(marker, []).Select(line => $"{NameOf(marker)} {line}")),
        ];
        _record.Write([.. lines, ChecksumOf(lines)]);
    }

    private (WalMetadata Owner, bool IsUsed)? ReadWal()
    {
        try
        {
            return WriteAheadLog.Exists(_disk, _walPath)
                ? WalReader.ReadOrigin(_disk, _walPath, StoredBootstrap.Term)
                : null;
        }
        catch (WalException)
        {
            // A damaged WAL is no evidence against the markers. The inspection reports it.
            return null;
        }
    }
}
