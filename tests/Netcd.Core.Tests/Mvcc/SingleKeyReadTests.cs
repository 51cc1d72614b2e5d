using Google.Protobuf;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.MvccTests;

public sealed class SingleKeyReadTests : IDisposable
{
    private readonly StoreFixture _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Response_equals_that_of_the_general_read()
    {
        var requests = new RandomRequests(new Random(1), keys: 20);
        var bodies = new List<byte[]>();
        for (int step = 0; step < 2000; step++)
        {
            _store.Apply(e => step % 4 == 0
                ? e.DeleteRange(requests.Delete().ToByteArray(), wantBody: false)
                : e.Put(requests.Put().ToByteArray(), wantBody: false));
            if (step % 100 == 99)
            {
                _store.Compact(_store.Revision);
                _store.Commit();
            }

            RangeRequest request = requests.Range(_store.Revision);
            foreach (RangeRequest variant in new[] { request, new() { Key = request.Key, Limit = request.Limit } })
            {
                if (ReadAndCompare(variant) is { } body)
                {
                    bodies.Add(body);
                }
            }
        }

        Assert.Contains(bodies, body => body.Length == 0);
        Assert.Contains(bodies, body => body.Length > 0);
    }

    [Fact]
    public void Change_is_invisible_until_it_is_published()
    {
        var request = new RangeRequest { Key = StoreFixture.Bytes("a") };
        _store.Put("a", "old");
        _store.ApplyUnpublished(e => e.Put(new PutRequest { Key = request.Key }.ToByteArray(), wantBody: false));

        Assert.Equal("old", RangeResponse.Parser.ParseFrom(ReadAndCompare(request)).Kvs[0].Value.ToStringUtf8());
    }

    [Fact]
    public void Large_value_is_left_to_the_general_read()
    {
        _store.Put("medium", new string('x', 100_000));
        _store.Put("large", new string('x', 300_000));

        Assert.NotNull(ReadAndCompare(new RangeRequest { Key = StoreFixture.Bytes("medium") }));
        Assert.Null(ReadAndCompare(new RangeRequest { Key = StoreFixture.Bytes("large") }));
    }

    private byte[]? ReadAndCompare(RangeRequest request)
    {
        Assert.True(RangeRequestView.TryParse(request.ToByteArray(), out RangeRequestView view));
        if (!SingleKeyRead.TryRun(_store.Store, view, 16, 128 << 10, out PooledBuffer? body, out long revision))
        {
            return null;
        }

        using (body)
        {
            using var expected = new PooledBuffer();
            using RangeRead read = _store.Store.Range(view);
            Assert.Equal((EtcdError.None, revision), (read.Error, read.Revision));
            read.WriteBody(expected);
            Assert.Equal(expected.Written.ToArray(), body.Written.ToArray());
            return body.Written.ToArray();
        }
    }
}
