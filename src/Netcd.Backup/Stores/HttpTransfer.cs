using System.Net;

namespace Netcd.Backup.Stores;

/// <summary>
/// Sends one HTTP request and buffers the response. The transfer may take any length of time on a slow link, and fails
/// only when no data has moved for <see cref="StallLimit"/>.
/// </summary>
internal static class HttpTransfer
{
    /// <summary>The longest time in which a transfer may make no progress.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(1);

    private const int MaxResponseBytes = 16 << 20;
    private const int PieceBytes = 64 << 10;

    /// <inheritdoc cref="SendAsync"/>
    public static HttpResponseMessage Send(HttpClient http, HttpRequestMessage request) =>
        SendAsync(http, request, TimeProvider.System).GetAwaiter().GetResult();

    /// <summary>Returns the response, whose content can be read any number of times.</summary>
    /// <exception cref="HttpRequestException">The request failed.</exception>
    /// <exception cref="IOException">The transfer has stalled, or the response is incomplete or too large.</exception>
    public static async Task<HttpResponseMessage> SendAsync(
        HttpClient http, HttpRequestMessage request, TimeProvider clock)
    {
        using var stall = new CancellationTokenSource(StallLimit, clock);
        if (request.Content is { } content)
        {
            request.Content = WithHeadersOf(content, new Upload(content, stall));
        }

        HttpResponseMessage? response = null;
        try
        {
            response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stall.Token)
                .ConfigureAwait(false);
            using HttpContent arriving = response.Content;
            var body = new MemoryStream((int)Math.Min(arriving.Headers.ContentLength ?? 0, MaxResponseBytes));
            await CopyAsync(arriving, body, MaxResponseBytes, stall, stall.Token).ConfigureAwait(false);
            response.Content = WithHeadersOf(arriving, new ByteArrayContent(body.GetBuffer(), 0, (int)body.Length));
            return response;
        }
        catch (Exception e)
        {
            response?.Dispose();
            if (e is OperationCanceledException && stall.IsCancellationRequested)
            {
                throw new IOException($"no data was transferred for {StallLimit.TotalSeconds} seconds");
            }

            throw;
        }
    }

    private static HttpContent WithHeadersOf(HttpContent source, HttpContent copy)
    {
        foreach ((string name, IEnumerable<string> values) in source.Headers)
        {
            copy.Headers.TryAddWithoutValidation(name, values);
        }

        return copy;
    }

    private static async Task CopyAsync(
        HttpContent content, Stream target, long limit, CancellationTokenSource stall, CancellationToken cancellation)
    {
        Stream source = await content.ReadAsStreamAsync(cancellation).ConfigureAwait(false);
        if (source.CanSeek)
        {
            // The handler sends a request again if its pooled connection turns out to be closed.
            source.Position = 0;
        }

        byte[] piece = new byte[Math.Clamp(content.Headers.ContentLength ?? PieceBytes, 1, PieceBytes)];
        for (long copied = 0; ;)
        {
            stall.CancelAfter(StallLimit);
            int length = await source.ReadAsync(piece, cancellation).ConfigureAwait(false);
            if (length == 0)
            {
                return;
            }

            if ((copied += length) > limit)
            {
                throw new IOException($"the response is larger than {limit} bytes");
            }

            await target.WriteAsync(piece.AsMemory(0, length), cancellation).ConfigureAwait(false);
        }
    }

    private sealed class Upload(HttpContent content, CancellationTokenSource stall) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, stall.Token);

        protected override Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
            CopyAsync(content, stream, long.MaxValue, stall, cancellationToken);

        protected override bool TryComputeLength(out long length)
        {
            length = content.Headers.ContentLength ?? 0;
            return content.Headers.ContentLength is not null;
        }
    }
}
