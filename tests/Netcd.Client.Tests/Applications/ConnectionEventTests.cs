using System.Collections.Concurrent;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Client.Tests.Applications;

public sealed class ConnectionEventTests
{
    [Fact]
    public async Task Outage_and_recovery_are_reported_even_if_another_handler_throws()
    {
        var states = new ConcurrentQueue<EtcdConnectionState>();
        var errors = new ConcurrentQueue<Exception>();
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync();
        await using IEtcdClient client = etcd.CreateClient(
            new() { RequestTimeout = null, OnBackgroundError = (_, e) => errors.Enqueue(e) });
        client.ConnectionStateChanged += static _ => throw new FormatException();
        client.ConnectionStateChanged += states.Enqueue;

        await using EtcdWatch watch = await client.WatchAsync("key");
        await Soon.TrueAsync(() => states.LastOrDefault() == EtcdConnectionState.Connected);
        await etcd.Members[0].KillAsync();
        await Soon.TrueAsync(() => states.Last() == EtcdConnectionState.Disconnected);
        await etcd.Members[0].RestartAsync();
        await Soon.TrueAsync(() => states.Last() == EtcdConnectionState.Connected);

        Assert.IsType<FormatException>(errors.First());
    }

    [Fact]
    public async Task Connections_that_are_accepted_and_closed_are_an_outage()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient direct = etcd.CreateClient();
        var balancer = new Balancer();
        await using var client = new EtcdClient(direct.Options with
        {
            RequestTimeout = null,
            Dial = async (address, stop) => balancer.Accept(await direct.Options.Dial!(address, stop)),
        });
        await using EtcdWatch watch = await client.WatchAsync("key");

        balancer.IsDown = true;
        await Soon.TrueAsync(() => client.ConnectionState == EtcdConnectionState.Disconnected);

        balancer.IsDown = false;
        await Soon.TrueAsync(() => client.ConnectionState == EtcdConnectionState.Connected);
    }

    /// <summary>A load balancer that accepts connections and resets them while its backend is down.</summary>
    private sealed class Balancer
    {
        public volatile bool IsDown;

        public Stream Accept(Stream backend) => new Connection(this, backend);

        private sealed class Connection(Balancer balancer, Stream backend) : Stream
        {
            private bool _isOpen;

            public override bool CanRead => true;

            public override bool CanWrite => true;

            public override bool CanSeek => false;

            public override long Length => throw new NotSupportedException();

            public override long Position { get => Length; set => throw new NotSupportedException(); }

            public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellation = default) =>
                backend.ReadAsync(buffer, cancellation);

            public override async ValueTask WriteAsync(
                ReadOnlyMemory<byte> buffer, CancellationToken cancellation = default)
            {
                if (balancer.IsDown && _isOpen)
                {
                    throw new IOException("Connection reset by peer");
                }

                _isOpen = true;
                await backend.WriteAsync(buffer, cancellation);
                await backend.FlushAsync(cancellation);
            }

            public override void Flush() => backend.Flush();

            public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

            public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

            public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

            public override void SetLength(long value) => throw new NotSupportedException();

            protected override void Dispose(bool disposing)
            {
                backend.Dispose();
                base.Dispose(disposing);
            }
        }
    }
}
