using System.Net;

namespace Netcd.Backup.Stores;

/// <summary>
/// Sends HTTP requests and buffers their responses. A transfer may take any length of time on a slow link, and fails
/// only when no data has moved for <see cref="StallLimit"/>. Every failure is a
/// <see cref="TransientRequestException"/>.
/// </summary>
internal sealed class HttpTransfer(HttpMessageHandler inner, TimeProvider? clock = null) : DelegatingHandler(inner)
{
    /// <summary>The longest time in which a transfer may make no progress.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(1);

    private const int MaxResponseBytes = 16 << 20;
    private const int PieceBytes = 64 << 10;

    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var stall = new CancellationTokenSource(StallLimit, clock ?? TimeProvider.System);
        using CancellationTokenRegistration canceled = cancellationToken.Register(stall.Cancel);

        // Waiting for "100 Continue" would add a round trip to each upload, or a second if the server ignores it.
        request.Headers.ExpectContinue = null;
        if (request.Content is { } content)
        {
            request.Content = WithHeadersOf(content, new Upload(content, stall));
        }

        HttpResponseMessage? response = null;
        try
        {
            response = await base.SendAsync(request, stall.Token).ConfigureAwait(false);
            using HttpContent arriving = response.Content;
            var body = new MemoryStream((int)Math.Min(arriving.Headers.ContentLength ?? 0, MaxResponseBytes));
            await CopyAsync(arriving, body, MaxResponseBytes, stall, stall.Token).ConfigureAwait(false);
            response.Content = WithHeadersOf(arriving, new ByteArrayContent(body.GetBuffer(), 0, (int)body.Length));

            // The SDK reads the code of an error only if the content type is absent or says XML.
            response.Content.Headers.Remove("Content-Type");
            return response;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or IOException)
        {
            response?.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            string reason = e is OperationCanceledException && stall.IsCancellationRequested
                ? $"no data was transferred for {StallLimit.TotalSeconds} seconds"
                : e.GetBaseException().Message;
            string remedy = e is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
                ? " (if the server has a private CA, name its certificate in AWS_CA_BUNDLE)"
                : "";
            throw new TransientRequestException(
                $"no response from {request.RequestUri!.Authority}: {reason}{remedy}", e);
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
