using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace Netcd.Backup.Tests;

/// <summary>An HTTP server on loopback that sends scripted responses and records the requests.</summary>
internal sealed class ScriptedServer : IDisposable
{
    private const int MaxRecordedBody = 4096;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<(int Status, string Body)> _responses = new();

    public ScriptedServer()
    {
        _listener.Start();
        _ = Task.Run(async () =>
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptTcpClientAsync());
            }
        });
    }

    public static (int, string) UploadCreated => (200, "<Result><UploadId>u+/=</UploadId></Result>");

    public static (int, string) UploadCompleted => (200, "<Result><ETag>1</ETag></Result>");

    public string Url => $"{(Certificate is null ? "http" : "https")}://{_listener.LocalEndpoint}";

    /// <summary>The certificate for TLS, or null for plain HTTP.</summary>
    public SslStreamCertificateContext? Certificate { get; init; }

    /// <summary>Whether the server refuses requests that are not signed by Amazon's rules.</summary>
    public bool ChecksSignatures { get; init; }

    /// <summary>Further header lines for every response, each with its line break.</summary>
    public string Headers { get; set; } = "";

    /// <summary>The headers of each request, followed by the start of its body.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    /// <summary>Replaces the script, if it is set.</summary>
    public Func<string, Task<(int, string)>>? Respond { get; set; }

    public static (int, string) Error(int status, string code) =>
        (status, $"<Error><Code>{code}</Code><Message>the reason</Message></Error>");

    public void Script(params (int, string)[] responses) => Array.ForEach(responses, _responses.Enqueue);

    public void Dispose() => _listener.Dispose();

    private async Task ServeAsync(TcpClient client)
    {
        using TcpClient connection = client;
        Stream stream = Certificate is null ? client.GetStream() : new SslStream(client.GetStream());
        if (stream is SslStream tls)
        {
            var options = new SslServerAuthenticationOptions { ServerCertificateContext = Certificate };
            await tls.AuthenticateAsServerAsync(options);
        }

        using var reader = new StreamReader(stream, Encoding.Latin1);
        var head = new StringBuilder();
        int length = 0;
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            head.AppendLine(line);
            length = line.Split(": ") is ["Content-Length", var number] ? int.Parse(number) : length;
        }

        if (head.Length == 0)
        {
            return;
        }

        char[] content = new char[length];
        if (length > 0)
        {
            await reader.ReadBlockAsync(content);
        }

        string? refusal = ChecksSignatures
            ? AwsSignature.Refusal(head.ToString(), Encoding.Latin1.GetBytes(content))
            : null;
        string request = head.Append(content, 0, Math.Min(length, MaxRecordedBody)).ToString();
        Requests.Enqueue(request);
        (int status, string body) = refusal is not null ? Error(403, refusal)
            : Respond is not null ? await Respond(request)
            : _responses.TryDequeue(out var next) ? next
            : Error(400, "Unexpected");
        string response =
            $"HTTP/1.1 {status} X\r\n{Headers}Connection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(response));
    }
}
