using Google.Protobuf;
using Netcd.Core.State.Watch;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Stress.Probes;

namespace Netcd.Stress.Scenarios;

/// <summary>
/// Writes to a member that compacts and defragments, while one watcher falls behind and another starts in the past.
/// Both must receive every revision once and in order, without a further write to wake them.
/// </summary>
internal static class WatchScenario
{
    private const int FirstRevision = 2;
    private const int KeptRevisions = 6;

    public static void Run(Round round)
    {
        using var world = new StressWorld(hasOwnThreads: round.Random.Next(4) > 0);
        using var member = new StressMember(round, world);
        using var lasting = new CheckedWatch(round, member, FirstRevision);
        long oldest = FirstRevision;
        round.Repeat(() =>
        {
            long next = member.Member.Store.CurrentRevision + 1;
            (int first, int second) = (round.Random.Next(4), round.Random.Next(4));
            long last = next + first + second - 1;
            long start = round.Random.NextInt64(Math.Max(oldest, next - KeptRevisions), next + 1);
            bool maintains = next - KeptRevisions > oldest && round.Random.Next(8) == 0;
            oldest = maintains ? next - KeptRevisions : oldest;
            round.Await("writes and their events", () => Round.Together(
                () => Write("a", first),
                () => Write("b", second),
                () => lasting.ReadThrough(last),
                () => WatchBriefly(start, last),
                maintains ? Maintain : PauseSchedule.VisitScenario));
        });

        void Write(string key, int times)
        {
            for (int i = 0; i < times; i++)
            {
                member.Put(key);
            }
        }

        void WatchBriefly(long start, long last)
        {
            using var watch = new CheckedWatch(round, member, start);
            watch.ReadThrough(last);
        }

        void Maintain()
        {
            member.Compact(oldest);
            member.Member.Backend.DefragmentAsync().Wait();
        }
    }

    private sealed class CheckedWatch : IDisposable
    {
        private readonly Round _round;
        private readonly WatchStream _stream;
        private long _next;

        public CheckedWatch(Round round, StressMember member, long start)
        {
            (_round, _stream, _next) = (round, member.Member.Watches.Open(), start);
            ByteString all = ByteString.CopyFrom(0);
            _stream.Create(
                new WatchCreateRequest { Key = all, RangeEnd = all, StartRevision = start, PrevKv = true },
                EtcdError.None);
        }

        public void ReadThrough(long last)
        {
            while (_next <= last)
            {
                _round.Check(_stream.WaitToReadAsync().AsTask().Result, "a watch stream was closed");
                while (_stream.TryRead(out WatchMessage message))
                {
                    byte[] encoded = new byte[message.ByteCount];
                    message.WriteTo(encoded);
                    Check(WatchResponse.Parser.ParseFrom(encoded));
                }
            }
        }

        public void Dispose() => _stream.Dispose();

        private void Check(WatchResponse response)
        {
            _round.Check(!response.Canceled, "a watcher was canceled");
            foreach (long revision in response.Events.Select(static change => change.Kv.ModRevision))
            {
                _round.Check(revision == _next++, "a watcher has missed or repeated a revision");
            }
        }
    }
}
