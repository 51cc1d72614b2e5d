using System.Buffers.Binary;
using System.Collections;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Netcd.Server.Tests.Tls;

namespace Netcd.Server.Tests.Access;

/// <summary>Makes requests without a user or a certificate, and tells refusals from other responses.</summary>
internal sealed partial class AnonymousCaller : IDisposable
{
    private readonly HttpClient _http;

    public AnonymousCaller(TestAuthority authority)
    {
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, MaxResponseDrainSize = 0 };
        handler.SslOptions.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(authority.CaFile);
        _http = new(handler) { Timeout = TimeSpan.FromSeconds(30) };
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Builds a request that is complete enough to get past validation, to the check of its caller.</summary>
    public static IMessage Sample(MessageDescriptor type)
    {
        IMessage message = type.Parser.ParseFrom([]);
        foreach (FieldDescriptor field in type.Fields.InDeclarationOrder())
        {
            object? value = field.FieldType switch
            {
                _ when field.ContainingOneof is { } choice && choice.Fields[0] != field => null,
                FieldType.Bytes when field.Name != "range_end" => ByteString.CopyFromUtf8("k"),
                FieldType.String => field.IsRepeated ? "http://127.0.0.1:1" : "root",
                FieldType.Int64 when field.Name is "ID" or "TTL" or "lease" => 60L,
                FieldType.Message => Sample(field.MessageType),
                _ => null,
            };
            if (value is not null && field.IsRepeated)
            {
                ((IList)field.Accessor.GetValue(message)).Add(value);
            }
            else if (value is not null)
            {
                field.Accessor.SetValue(message, value);
            }
        }

        return message;
    }

    /// <summary>Returns false if the port closes the connection before it has read a request.</summary>
    public async Task<bool> IsAdmittedAsync(string url, bool speaksHttp)
    {
        try
        {
            await (speaksHttp ? SendAsync("GET", url, "") : CallAsync(url + "/a.B/C", new Protocol.Rpc.Member()));
            return true;
        }
        catch (HttpRequestException) when (url.StartsWith("https:", StringComparison.Ordinal))
        {
            return false;
        }
    }

    /// <summary>Sends an HTTP request. Returns null for a refusal, and otherwise describes the response.</summary>
    public async Task<string?> SendAsync(string method, string url, string json)
    {
        using HttpRequestMessage request = AccessSetup.Request(method, url, json, "X-Netcd-Console: 1");
        using HttpResponseMessage response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        int status = (int)response.StatusCode;
        if (status is 401 or 403 or 405 or 501 or (>= 300 and < 400))
        {
            await response.Content.LoadIntoBufferAsync();
            return null;
        }

        string text = await BeginningAsync(response);
        return Refusal().IsMatch(text) ? null : $"{status} {text}";
    }

    /// <summary>Makes a gRPC call. Returns null for a refusal, and otherwise describes the response.</summary>
    public async Task<string?> CallAsync(string url, IMessage message)
    {
        byte[] frame = [0, 0, 0, 0, 0, .. message.ToByteArray()];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), frame.Length - 5);
        using var request = new HttpRequestMessage(HttpMethod.Post, url)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(frame) { Headers = { ContentType = new("application/grpc") } },
        };
        using HttpResponseMessage response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        string text = await BeginningAsync(response) + response.Headers + response.TrailingHeaders;
        return response.StatusCode == HttpStatusCode.NotFound || Refusal().IsMatch(text) ? null : text;
    }

    // A stream that was wrongly accepted would never end.
    private static async Task<string> BeginningAsync(HttpResponseMessage response)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        byte[] buffer = new byte[400];
        int length = await (await response.Content.ReadAsStreamAsync()).ReadAsync(buffer, limit.Token);
        return Encoding.Latin1.GetString(buffer, 0, length);
    }

    [GeneratedRegex("user name is empty|permission denied|grpc-status: 12|404 page not found|\"code\":\"notFound\"")]
    private static partial Regex Refusal();
}
