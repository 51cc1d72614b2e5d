using System.Buffers;
using System.IO.Pipelines;
using Netcd.Rpc.Http;
using Netcd.Server.Uploads;

namespace Netcd.Server.Gateway;

/// <summary>A plain HTTP request: JSON values one after the other in its body, answers in the body of its response.</summary>
internal sealed class HttpPeer(HttpExchange exchange) : IGatewayPeer
{
    private const string Json = "application/json";
    private readonly JsonValueSplitter _values = new(exchange.RequestHeaders.ContentLength);

    /// <inheritdoc/>
    public CancellationToken Aborted => exchange.Aborted;

    /// <inheritdoc cref="BodyMemory.Queued"/>
    public TimeSpan Queued => exchange.Features.Get<BodyMemory>()?.Queued ?? default;

    /// <inheritdoc/>
    public async ValueTask<byte[]?> ReadAsync(CancellationToken cancellation)
    {
        byte[]? value = await ReadValueAsync(cancellation);
        await BodyMemory.OnCompleteAsync(exchange, value?.Length ?? 0);
        return value;
    }

    private async ValueTask<byte[]?> ReadValueAsync(CancellationToken cancellation)
    {
        while (true)
        {
            await BodyMemory.OnReadingAsync(exchange, _values.Buffered);
            ReadResult result = await exchange.RequestBody.ReadAsync(cancellation);
            long consumed = 0;
            try
            {
                foreach (ReadOnlyMemory<byte> piece in result.Buffer)
                {
                    byte[]? value = _values.Take(piece.Span, out int taken);
                    consumed += taken;
                    if (value is not null)
                    {
                        return value;
                    }
                }
            }
            finally
            {
                exchange.RequestBody.AdvanceTo(result.Buffer.GetPosition(consumed));
            }

            if (result.IsCompleted)
            {
                return _values.Finish();
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask WritePartAsync(ReadOnlyMemory<byte> json)
    {
        if (!exchange.HasStarted)
        {
            SayGrpc();
            exchange.ResponseHeaders.ContentType = Json;
            await exchange.StartAsync();
        }

        exchange.ResponseBody.Write(json.Span);
        await exchange.FlushAsync();
    }

    /// <inheritdoc/>
    public void Abort() => exchange.Abort();

    /// <inheritdoc/>
    public ValueTask WriteAnswerAsync(ReadOnlyMemory<byte> json)
    {
        if (exchange.HasStarted)
        {
            return WritePartAsync(json);
        }

        SayGrpc();
        return exchange.WriteAsync(200, Json, json);
    }

    /// <summary>Has the error that follows say when to come back.</summary>
    public void AdviseRetry(TimeSpan after) => exchange.ResponseHeaders.RetryAfter = $"{(long)Math.Ceiling(after.TotalSeconds)}";

    /// <inheritdoc/>
    public ValueTask WriteErrorAsync(int status, string? challenge, ReadOnlyMemory<byte> json)
    {
        if (challenge is not null)
        {
            exchange.ResponseHeaders.WWWAuthenticate = challenge;
        }

        return exchange.WriteAsync(status, Json, json);
    }

    /// <inheritdoc/>
    public ValueTask WriteErrorLineAsync(int status, ReadOnlyMemory<byte> json)
    {
        exchange.StatusCode = status;
        return SendLineAsync(json);
    }

    /// <inheritdoc/>
    public ValueTask WriteLineAsync(ReadOnlyMemory<byte> json)
    {
        if (!exchange.HasStarted)
        {
            SayGrpc();
        }

        return SendLineAsync(json);
    }

    /// <inheritdoc/>
    public ValueTask CompleteAsync() => exchange.HasStarted ? ValueTask.CompletedTask : new(exchange.StartAsync());

    private async ValueTask SendLineAsync(ReadOnlyMemory<byte> json)
    {
        if (!exchange.HasStarted)
        {
            exchange.ResponseHeaders.ContentType = Json;
            await exchange.StartAsync();
        }

        exchange.ResponseBody.Write(json.Span);
        exchange.ResponseBody.Write("\n"u8);
        await exchange.FlushAsync();
    }

    private void SayGrpc() => exchange.ResponseHeaders["Grpc-Metadata-Content-Type"] = "application/grpc";
}
