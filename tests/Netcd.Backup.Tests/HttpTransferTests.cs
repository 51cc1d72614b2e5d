using System.Net;
using Netcd.Backup.Stores;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

public sealed class HttpTransferTests
{
    private readonly ManualTimeProvider _clock = new();

    [Fact]
    public async Task Transfer_that_makes_progress_may_take_much_longer_than_the_stall_limit()
    {
        byte[] body = new byte[1 << 20];
        new Random(1).NextBytes(body);

        using HttpResponseMessage response =
            await EchoAsync(body, HttpTransfer.StallLimit / 2, TimeSpan.FromSeconds(9));

        Assert.Equal(body, await response.Content.ReadAsByteArrayAsync());
        Assert.InRange(_clock.GetElapsedTime(0), 10 * HttpTransfer.StallLimit, TimeSpan.MaxValue);
    }

    [Theory]
    [InlineData(61, 0)]
    [InlineData(0, 61)]
    public async Task Transfer_that_stalls_fails(int writeSeconds, int readSeconds)
    {
        IOException failure = await Assert.ThrowsAsync<TransientRequestException>(
            () => EchoAsync(new byte[100], TimeSpan.FromSeconds(writeSeconds), TimeSpan.FromSeconds(readSeconds)));

        Assert.EndsWith("no data was transferred for 60 seconds", failure.Message);
    }

    [Fact]
    public async Task Response_above_the_size_limit_is_refused()
    {
        IOException failure = await Assert.ThrowsAsync<TransientRequestException>(
            () => EchoAsync(new byte[(16 << 20) + 1], TimeSpan.Zero, TimeSpan.Zero));

        Assert.Contains("the response is larger than", failure.Message, StringComparison.Ordinal);
    }

    private async Task<HttpResponseMessage> EchoAsync(byte[] body, TimeSpan perWrite, TimeSpan perRead)
    {
        using var http = new HttpClient(
            new HttpTransfer(new EchoServer(new SlowLink(_clock, perWrite, perRead)), _clock));
        using var request = new HttpRequestMessage(HttpMethod.Put, "http://bucket.test/file");
        request.Content = new ByteArrayContent(body);
        return await http.SendAsync(request);
    }

    private sealed class EchoServer(SlowLink link) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await request.Content!.CopyToAsync(link, cancellationToken);
            Assert.Equal(link.Length, request.Content.Headers.ContentLength);
            link.Position = 0;
            return new HttpResponseMessage(HttpStatusCode.OK) { Content = new StreamContent(link) };
        }
    }

    private sealed class SlowLink(ManualTimeProvider clock, TimeSpan perWrite, TimeSpan perRead) : MemoryStream
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            clock.Advance(perWrite);
            return base.WriteAsync(buffer, cancellationToken);
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            clock.Advance(perRead);
            return base.ReadAsync(buffer, cancellationToken);
        }
    }
}
