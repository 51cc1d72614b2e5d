using System.Net.Security;
using System.Text;

namespace Netcd.Bench.Interfaces;

/// <summary>An HTTP/1.1 client of one member.</summary>
internal sealed class HttpCaller : IDisposable
{
    private readonly HttpClient _http;

    public HttpCaller(string url, SslClientAuthenticationOptions? tls)
    {
        tls?.ApplicationProtocols = null;
        _http = new HttpClient(new SocketsHttpHandler { SslOptions = tls ?? new(), UseProxy = false })
        {
            BaseAddress = new Uri(url),
        };
    }

    /// <summary>Gets a page, and optionally closes the connection, so that the next request needs a new one.</summary>
    public Task GetAsync(string path, bool closes = false) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Get, path) { Headers = { ConnectionClose = closes } });

    /// <summary>Posts JSON, and reads the response to its end or up to a marker.</summary>
    public Task PostAsync(string path, string json, string? until = null) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Post, path) { Content = new StringContent(json) }, until);

    /// <summary>Writes a key of the v2 API.</summary>
    public Task PutFormAsync(string path, string form) => SendAsync(new HttpRequestMessage(HttpMethod.Put, path)
    {
        Content = new StringContent(form, Encoding.UTF8, "application/x-www-form-urlencoded"),
    });

    public void Dispose() => _http.Dispose();

    private async Task SendAsync(HttpRequestMessage request, string? until = null)
    {
        using (request)
        {
            using HttpResponseMessage response =
                await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            await OutputDrain.ReadAsync(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync(), until);
        }
    }
}
