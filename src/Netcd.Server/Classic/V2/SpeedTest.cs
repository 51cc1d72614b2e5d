using Netcd.Core.Api;
using Netcd.Core.State.V2;
using Netcd.Rpc.Http;
using Netcd.Server.Http;

namespace Netcd.Server.Classic.V2;

/// <summary><c>/v2/speedTest</c> and, in 0.1, <c>/test/speed</c>: 10,000 writes of <c>foo</c>, then a word. Served only while timers are on.</summary>
/// <param name="requests">Takes the writes.</param>
/// <param name="access">Decides who may write the key.</param>
internal sealed class SpeedTest(V2Api requests, V2Access access) : IPathHandler
{
    private const int Clients = 1000;
    private const int WritesOfEach = 10;

    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange, string path, ReadOnlyMemory<char> query)
    {
        if (!access.MayUseKey(exchange, "/foo", isWrite: true, recursive: false))
        {
            await V2Responses.NoCredentials(exchange);
            return;
        }

        string problem = (await Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => WriteAsync(exchange.Aborted)))).FirstOrDefault(static cause => cause.Length > 0, "");
        await (problem.Length == 0 ? V2Responses.Text(exchange, "speed test success") : PlainResponses.Error(exchange, 500, problem));
    }

    private async Task<string> WriteAsync(CancellationToken gone)
    {
        for (int i = 0; i < WritesOfEach && !gone.IsCancellationRequested; i++)
        {
            V2Result result = await requests.ProposeAsync(new V2Request { Method = V2Request.Put, Path = V2Path.KeysPrefix + "/foo", Value = "bar" }, origin: default);
            if (result.Failed)
            {
                return result.Error.Cause;
            }
        }

        return "";
    }
}
