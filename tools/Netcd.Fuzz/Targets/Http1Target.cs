using System.Text;
using Netcd.Rpc.Http1;

namespace Netcd.Fuzz.Targets;

/// <summary>The input is the requests of one HTTP/1.1 connection.</summary>
internal sealed class Http1Target : FuzzTarget
{
    public override IEnumerable<string> Words =>
    [
        "GET ", "PUT ", "POST ", "DELETE ", "HEAD ", " HTTP/1.1\r\n", "\r\n", "Host: a:1\r\n", "Content-Length: 1\r\n",
        "Transfer-Encoding: chunked\r\n", "Connection: keep-alive\r\n", "Expect:", "Upgrade:", "Trailer:", "/.", "%2f",
    ];

    public override IEnumerable<byte[]> Seeds() => new[]
    {
        "GET /health?a=b HTTP/1.1\r\nHost: test:2379\r\nAccept: a\r\naccept: b\r\n\r\n",
        "PUT /v2/keys/a HTTP/1.1\r\nHost: test\r\nContent-Length: 7\r\nConnection: keep-alive\r\n\r\nvalue=1"
            + "DELETE /v2/keys/a HTTP/1.1\r\nHost: test\r\n\r\nHEAD /v2/keys/a HTTP/1.1\r\nHost: test\r\n\r\n",
    }.Select(Encoding.ASCII.GetBytes);

    protected override bool Run(byte[] input)
    {
        var reused = new Http1Request();
        for (ReadOnlySpan<byte> rest = input; !rest.IsEmpty; rest = rest[reused.Size..])
        {
            // A connection reuses one object, which must keep nothing of the previous request.
            string? request = Read(reused, rest);
            Require(request == Read(new Http1Request(), rest), "an earlier request changed this one");
            if (request is null)
            {
                return false;
            }

            Require(!reused.Headers.ContainsKey("Transfer-Encoding"), "accepted a body of unknown length");
            Require(reused.Body.Length == (reused.Headers.ContentLength ?? 0), "the body has the wrong length");
        }

        return true;
    }

    private static string? Read(Http1Request request, ReadOnlySpan<byte> bytes)
    {
        if (!request.TryRead(bytes) || request.Size > bytes.Length)
        {
            return null;
        }

        request.TakeBody(bytes);
        return $"{request.Method} {request.Path} {request.Query} {string.Concat(request.Headers)} "
            + Convert.ToHexString(request.Body.Span);
    }
}
