using System.Text.Json.Nodes;

namespace Netcd.Interop.Tests.Failover;

/// <summary>
/// Uses the JSON gateway as Patroni does. It stays with one member, and moves to the next only after a closed
/// connection, a timeout or the code 14. It logs in again if its token is unknown. Any other response is a failure.
/// </summary>
internal sealed class PatroniClient : IAsyncDisposable
{
    /// <summary>The operations that the client repeats.</summary>
    public static readonly string[] Operations = ["json-put", "json-read", "json-renewal", "json-watch"];

    private const string Key = "cGF0cm9uaQ==";
    private const int Unavailable = 14;
    private const int Unauthenticated = 16;

    // Patroni divides its retry_timeout among the members.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(10) / 3;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly CancellationTokenSource _stop = new();
    private readonly string[] _urls;
    private readonly string _password;
    private readonly OperationLog _log;
    private readonly Task _running;
    private int _member;
    private string? _token;

    public PatroniClient(IEnumerable<string> urls, string password, OperationLog log)
    {
        (_urls, _password, _log) = ([.. urls], password, log);
        _running = RunAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _http.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        const string Lease = """{"ID":7,"TTL":30}""";
        await CallAsync("json-grant", "lease/grant", Lease);
        using var pace = new PeriodicTimer(Pause);
        while (await pace.WaitForNextTickAsync(_stop.Token))
        {
            JsonNode? put = await CallAsync("json-put", "kv/put", $$"""{"key":"{{Key}}"}""");
            await CallAsync("json-read", "kv/range", $$"""{"key":"{{Key}}"}""");
            await CallAsync("json-renewal", "lease/keepalive", Lease);
            string watch = $$"""{"key":"{{Key}}","start_revision":"{{put?["header"]?["revision"] ?? 0}}"}""";
            await CallAsync("json-watch", "watch", $$"""{"create_request":{{watch}}}""");
        }
    }

    private async Task<JsonNode?> CallAsync(string name, string path, string request)
    {
        DateTimeOffset started = DateTimeOffset.UtcNow;
        JsonNode? response = null;
        for (int attempt = 0; attempt < 2 * _urls.Length; attempt++)
        {
            response = _token is null ? await LogInAsync() : null;
            response = _token is null ? response : await PostAsync(path, request);
            int? code = response is null ? Unavailable : CodeOf(response);
            _member += code == Unavailable ? 1 : 0;
            _token = code == Unauthenticated ? null : _token;
            if (code is not (Unavailable or Unauthenticated))
            {
                _log.Add(new(name, started, code is null, $"{response}"));
                return response;
            }
        }

        _log.Add(new(name, started, false, $"no member served it: {response}"));
        return null;
    }

    private static int? CodeOf(JsonNode response) =>
        (int?)(response["error"] is JsonObject line ? line["code"] : response["code"])
        ?? ($"{response["result"]?["cancel_reason"]}".Contains("invalid auth token") ? Unauthenticated : null);

    private async Task<JsonNode?> LogInAsync()
    {
        JsonNode? response = await PostAsync("auth/authenticate", $$"""{"name":"root","password":"{{_password}}"}""");
        _token = (string?)response?["token"];
        return response;
    }

    /// <returns>The first line that does more than confirm a watch, or null if none arrives.</returns>
    private async Task<JsonNode?> PostAsync(string path, string body)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        limit.CancelAfter(AttemptTimeout);
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{_urls[_member % _urls.Length]}/v3/{path}");
        request.Content = new StringContent(body);
        request.Headers.TryAddWithoutValidation("Authorization", _token is null ? [] : [_token]);
        try
        {
            using HttpResponseMessage response =
                await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token);
            using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(limit.Token));
            while (await lines.ReadLineAsync(limit.Token) is { } line)
            {
                JsonNode parsed = line.StartsWith('{') ? JsonNode.Parse(line)! : new JsonObject { ["code"] = 2 };
                if (parsed["result"] is not { } result || result["created"] is null || result["canceled"] is not null)
                {
                    return parsed;
                }
            }
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            // Patroni treats all of these as a member that is down.
            _stop.Token.ThrowIfCancellationRequested();
        }

        return null;
    }
}
