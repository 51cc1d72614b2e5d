using System.IO.Hashing;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;

namespace Netcd.Backup.Restoring;

/// <summary>
/// Divides the records of a database by their keys, so that a scan which remembers each key needs bounded memory. It
/// reads all records once for each slice.
/// </summary>
/// <param name="maxRecords">About how many records a slice has.</param>
/// <param name="advance">Receives the bytes of each record that is read. It may pause, or throw to cancel.</param>
internal sealed class RecordSlices(long maxRecords, Action<long> advance)
{
    // Reading a record has a cost apart from its size.
    private const int RecordBytes = 64;

    /// <summary>Returns the functions that each restrict this database, or a later state of it, to one slice.</summary>
    public Func<IBackendReader, IBackendReader>[] Of(IBackendReader database)
    {
        long records = 0;
        new Slice(database, 0, 1, advance).ForEach(BucketId.Key, (_, _) => ++records > 0);
        int count = (int)(records / maxRecords) + 1;
        return [.. Enumerable.Range(0, count).Select(Restriction)];

        Func<IBackendReader, IBackendReader> Restriction(int index) => state => new Slice(state, index, count, advance);
    }

    private sealed class Slice(IBackendReader database, int index, int count, Action<long> advance) : IBackendReader
    {
        public byte[]? Get(BucketId bucket, ReadOnlySpan<byte> key) => database.Get(bucket, key);

        public void ForEach(BucketId bucket, BackendVisitor visit) => database.ForEach(bucket, (key, value) =>
        {
            advance(RecordBytes + value.Length);
            bool isIncluded = bucket != BucketId.Key || count == 1
                || XxHash3.HashToUInt64(Fingerprint.KeyOf(value)) % (ulong)count == (ulong)index;
            return !isIncluded || visit(key, value);
        });
    }
}
