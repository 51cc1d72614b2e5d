using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using Google.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Bench.Load;

/// <summary>Clients that each put a random key as soon as their previous put has its response.</summary>
internal static class RandomPuts
{
    private const int Connections = 6;
    private const int Keys = 100_000;
    private const int MaxBytes = 1_000_000_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private static ReadOnlySpan<byte> FirstKey => "benchmark/random-puts/key-000000"u8;

    /// <summary>Starts puts until the time or <see cref="MaxBytes"/> is reached, and waits for all of them.</summary>
    /// <returns>The result, without CPU time.</returns>
    /// <exception cref="InvalidOperationException">A put failed.</exception>
    public static async Task<LoadResult> RunAsync(IPEndPoint[] members, int clients, int valueBytes, TimeSpan time)
    {
        var latencies = new ConcurrentQueue<double>();
        var clock = new Stopwatch();
        int putsLeft = (MaxBytes / valueBytes) - clients;
        byte[] template = new PutRequest { Key = ByteString.CopyFrom(FirstKey), Value = Filler.Value(valueBytes) }
            .ToByteArray();
        BulkConnection[] connections =
            [.. Enumerable.Range(0, Connections).Select(n => new BulkConnection(members[n % members.Length]))];
        try
        {
            Task[] running = [.. Enumerable.Range(0, clients).Select(n => PutAsync(connections[n % Connections]))];
            clock.Start();
            Array.ForEach(connections, static connection => connection.Start());
            await Task.WhenAll(running).WaitAsync(time + Timeout);
            clock.Stop();
            return LoadResult.Of(latencies) with { Seconds = clock.Elapsed.TotalSeconds };
        }
        finally
        {
            Array.ForEach(connections, static connection => connection.Dispose());
        }

        // Only the digits of the key change between a client's puts, so that no value is allocated or encoded again.
        Task PutAsync(BulkConnection connection)
        {
            byte[] request = BulkStream.Frame(template);
            Random.Shared.NextBytes(request.AsSpan(^valueBytes));
            int digits = request.AsSpan().IndexOf("000000"u8);
            var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            TimeSpan sent;
            Send();
            return done.Task;

            void Send()
            {
                Random.Shared.Next(Keys).TryFormat(request.AsSpan(digits), out _, "d6", CultureInfo.InvariantCulture);
                sent = clock.Elapsed;
                connection.Upload("/etcdserverpb.KV/Put", request, Receive).Failed =
                    reason => done.TrySetException(new InvalidOperationException($"a put failed: {reason}"));
            }

            void Receive(ReadOnlySpan<byte> response)
            {
                TimeSpan now = clock.Elapsed;
                latencies.Enqueue((now - sent).TotalMilliseconds);
                if (now < time && Interlocked.Decrement(ref putsLeft) >= 0)
                {
                    Send();
                }
                else
                {
                    done.TrySetResult();
                }
            }
        }
    }
}
