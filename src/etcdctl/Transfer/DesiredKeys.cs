using System.Runtime.InteropServices;
using Google.Protobuf;
using Netcd.CommandLine.Commands;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Transfer;

/// <summary>The state that an import asks for, checked and in key order. Only the keys are held in memory.</summary>
internal sealed class DesiredKeys(ImportOptions options) : IDesiredKeys, IDisposable
{
    private const int Deleted = -1;
    private const int MaxIgnoredKeys = 10_000;

    private static readonly Comparer<Entry> KeyOrder =
        Comparer<Entry>.Create(static (a, b) => a.Key.AsSpan().SequenceCompareTo(b.Key));

    private readonly List<Entry> _entries = [];
    private readonly ValueSpool _values = new();

    public int Count => _entries.Count;

    /// <summary>The number of keys in the input that <c>--prefix</c> left out.</summary>
    public int Ignored { get; private set; }

    /// <summary>What the input says about itself. Known after <see cref="Load"/>.</summary>
    public ImportParser Input { get; private set; } = null!;

    /// <summary>The first of the keys that <c>--prefix</c> left out.</summary>
    public List<(byte[] Key, int Line)> IgnoredKeys { get; } = [];

    /// <summary>The prefix that the keys have in the input.</summary>
    /// <exception cref="CommandException">Neither the flags nor the input name one.</exception>
    public byte[] SourcePrefix => options.Prefix ?? (Input.Prefixes is [var exported]
        ? exported
        : throw Refusal("the input does not say which prefix --dest-prefix replaces: add --prefix"));

    public ByteString KeyAt(int index) => UnsafeByteOperations.UnsafeWrap(_entries[index].Key);

    /// <summary>Returns the value, or null if the key is to be deleted.</summary>
    public ByteString? ValueAt(int index) =>
        IsDeletion(index) ? null : _values.Read(_entries[index].Offset, _entries[index].Length);

    public bool IsDeletion(int index) => _entries[index].Length == Deleted;

    public long LeaseAt(int index) => IsDeletion(index) ? 0 : _entries[index].Lease;

    /// <summary>Returns whether a key is to be deleted, and belongs to no running client.</summary>
    public bool IsUnleasedDeletion(int index) => IsDeletion(index) && _entries[index].Lease == 0;

    public int LineAt(int index) => _entries[index].Line;

    public int SizeAt(int index) => BulkKv.SizeOf(_entries[index].Key.Length, _entries[index].Length);

    /// <summary>Reads and checks the whole input.</summary>
    /// <exception cref="CommandException">The input is invalid, or does not fit the options.</exception>
    public void Load(Stream input, bool isPipe, Action<int> progress)
    {
        Input = new ImportParser(new JsonTokens(input), (key, value, lease, line) =>
        {
            if (options.OnlyKey?.AsSpan().SequenceEqual(key) == false)
            {
                return;
            }

            if (key.AsSpan().StartsWith(options.Prefix))
            {
                _entries.Add(new Entry(key, _values.Add(value), value.Length, line, lease));
            }
            else if (Ignored++ < MaxIgnoredKeys)
            {
                IgnoredKeys.Add((key, line));
            }

            progress(Count + Ignored);
        });
        Input.Parse();
        if (Count == 0 && options.OnlyKey is { } only)
        {
            throw Refusal($"the input does not have the key {GoQuote.Quote(only)}");
        }

        if (Count == 0 && Ignored > 0)
        {
            throw Refusal($"no key of the input begins with {GoQuote.Quote(options.Prefix)}: check --prefix");
        }

        _entries.Sort(KeyOrder);
        RequireDistinct();
        if (options.Prunes && Input.IsOfNamespace)
        {
            throw Refusal("the export has only one namespace, so --prune would delete the objects of all others");
        }

        if (options.Prunes)
        {
            RequireWholePrefix(Input, isPipe);
        }

        if (options.DestinationPrefix is { } destination)
        {
            Move(SourcePrefix, destination);
        }
    }

    /// <summary>Takes the state that some keys had at a revision, instead of an input.</summary>
    public async Task LoadPastAsync(BulkKv kv, IEnumerable<ByteString> keys, long revision)
    {
        foreach (ByteString[] batch in kv.Batches(keys, static key => key.Length))
        {
            RangeRequest[] reads = [.. batch.Select(key => new RangeRequest { Key = key, Revision = revision })];
            _entries.AddRange(batch.Zip(await kv.ReadAsync(reads), (key, past) => past is null
                ? new Entry(key.ToByteArray(), 0, Deleted, 0, 0)
                : new Entry(key.ToByteArray(), _values.Add(past.Value.Span), past.Value.Length, 0, past.Lease)));
        }

        _entries.Sort(KeyOrder);
    }

    /// <summary>Adds a deletion for each key under the stated prefix that the input lacks.</summary>
    public async Task AddSurplusAsync(BulkKv kv)
    {
        int imported = Count;
        await foreach (var page in new PrefixScan(kv, ByteString.CopyFrom(options.Target)).PagesAsync(keysOnly: true))
        {
            _entries.AddRange(page.Select(static pair => new Entry(pair.Key.ToByteArray(), 0, Deleted, 0, pair.Lease))
                .Where(entry => _entries.BinarySearch(0, imported, entry, KeyOrder) < 0));
        }

        _entries.Sort(KeyOrder);
    }

    /// <inheritdoc/>
    public void Dispose() => _values.Dispose();

    private static CommandException Refusal(string problem) =>
        new(ExitCode.InvalidInput, $"{problem}. Nothing was imported");

    private void RequireDistinct()
    {
        foreach ((Entry a, Entry b) in _entries.Zip(_entries.Skip(1)))
        {
            if (KeyOrder.Compare(a, b) == 0)
            {
                throw JsonTokens.Error(
                    Math.Max(a.Line, b.Line),
                    $"the key {GoQuote.Quote(a.Key)} is also in line {Math.Min(a.Line, b.Line)}: remove one of them");
            }
        }
    }

    /// <summary>Pruning deletes what the input lacks, so the input must not lack anything by accident.</summary>
    private void RequireWholePrefix(ImportParser parser, bool isPipe)
    {
        byte[] source = SourcePrefix;
        if (isPipe && !parser.HasEnd)
        {
            throw Refusal(
                "--prune cannot tell whether this pipe was cut short: give the name of a file instead, or put the "
                + "keys between the lines {\"export\":\"begin\"} and {\"export\":\"end\"}");
        }

        if (parser.IsFiltered || (Count == 0 && parser.Prefixes.Count == 0))
        {
            throw Refusal("--prune needs all keys of the prefix, but the input is filtered or has no keys");
        }

        if (parser.Prefixes is [var first, ..] && !parser.Prefixes.Any(prefix => source.AsSpan().StartsWith(prefix)))
        {
            throw Refusal(
                $"the input is an export of {GoQuote.Quote(first)}, so --prune with {GoQuote.Quote(source)} would "
                + "delete keys that it does not cover: give the exported prefix in --prefix");
        }
    }

    private void Move(byte[] source, byte[] destination)
    {
        foreach (ref Entry entry in CollectionsMarshal.AsSpan(_entries))
        {
            if (!entry.Key.AsSpan().StartsWith(source) || entry.Key.Length + destination.Length == source.Length)
            {
                throw JsonTokens.Error(
                    entry.Line,
                    $"--dest-prefix cannot move {GoQuote.Quote(entry.Key)}: it is not below {GoQuote.Quote(source)}");
            }

            entry = entry with { Key = [.. destination, .. entry.Key.AsSpan(source.Length)] };
        }
    }

    private readonly record struct Entry(byte[] Key, long Offset, int Length, int Line, long Lease);
}
