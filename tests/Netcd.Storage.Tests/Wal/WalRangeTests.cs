using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Tests.Wal;

public sealed class WalRangeTests
{
    [Fact]
    public void A_range_has_the_entries_that_no_later_leader_replaced()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            var (random, disk, terms) = (new Random(seed), new MemoryDisk(), new List<ulong>());
            disk.CreateDirectory("/data");
            var options = new WalOptions { SegmentBytes = 2048, Clock = TimeProvider.System };
            using var wal = WriteAheadLog.Create(disk, "/data/wal", new WalMetadata(1, 2), options, NullLog.Instance);
            for (ulong term = 1; term < 10; term++)
            {
                terms = [.. terms.SkipLast(random.Next(8))];
                for (int count = random.Next(1, 15); count > 0; count--)
                {
                    terms.Add(term);
                    wal.Append(0, term, (ulong)terms.Count, [(byte)term, .. new byte[100]]);
                    wal.Flush(sync: true);
                }
            }

            (int first, ulong last) = (random.Next(terms.Count) + 1, (ulong)terms.Count);
            using var range = WalRange.Open(new ReadOnlyDisk(disk), "/data/wal", (ulong)first, last, static _ => { });

            Assert.Equal(last + 1, range.FirstMissing((ulong)first));
            Assert.Equal(terms[(first - 1)..], [.. range.Read((ulong)first, last).Select(static e => e.Data.Span[0])]);
        }
    }
}
