using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Netcd.Processes;

namespace Netcd.Bench.Limits;

/// <summary>Serves a directory as a read-only bucket of S3 on loopback, and delays each response.</summary>
internal sealed class DelayedBucket : IDisposable
{
    private const int PageSize = 1000;

    private readonly HttpListener _listener = new();
    private readonly string _directory;
    private readonly string[] _names;
    private readonly TimeSpan _delay;
    private readonly Task _serving;
    private int _requests;
    private volatile bool _isDisposed;

    public DelayedBucket(string directory, TimeSpan delay)
    {
        (_directory, _delay) = (directory, delay);
        _names = [.. Directory.GetFiles(directory, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(directory, path)).Order(StringComparer.Ordinal)];
        _listener.Prefixes.Add(Url + "/");
        _listener.Start();

        // There are more of these than a client has requests in flight.
        _serving = Task.WhenAll(Enumerable.Range(0, 256).Select(_ => ServeAsync()));
    }

    public string Url { get; } = $"http://127.0.0.1:{FreePorts.Take(1)[0]}";

    /// <summary>The beginning of a command line that directs a tool to this bucket.</summary>
    public string[] Environment =>
        ["env", $"AWS_ENDPOINT_URL={Url}", "AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=secret"];

    public int Requests => Volatile.Read(ref _requests);

    public void Dispose()
    {
        // The listener fails its waiting calls while it still reports that it is listening.
        _isDisposed = true;
        _listener.Close();
        _serving.GetAwaiter().GetResult();
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                HttpListenerContext call = await _listener.GetContextAsync();
                Interlocked.Increment(ref _requests);
                await Task.Delay(_delay);
                string name = call.Request.Url!.AbsolutePath["/bucket".Length..].TrimStart('/');
                call.Response.Close(name.Length > 0 ? Read(call, name) : List(call.Request), willBlock: false);
            }
        }
        catch (Exception) when (_isDisposed)
        {
            // Closing the listener is the only way to end a wait for a request.
        }
    }

    private byte[] Read(HttpListenerContext call, string name)
    {
        using SafeFileHandle file = File.OpenHandle(Path.Join(_directory, name));
        RangeItemHeaderValue range = RangeHeaderValue.Parse(call.Request.Headers["Range"]!).Ranges.Single();
        (long from, long length) = (range.From!.Value, RandomAccess.GetLength(file));
        if (from >= length)
        {
            call.Response.StatusCode = (int)HttpStatusCode.RequestedRangeNotSatisfiable;
            return "<Error><Code>InvalidRange</Code></Error>"u8.ToArray();
        }

        byte[] part = GC.AllocateUninitializedArray<byte>((int)(Math.Min(range.To!.Value + 1, length) - from));
        RandomAccess.Read(file, part, from);
        call.Response.StatusCode = (int)HttpStatusCode.PartialContent;
        call.Response.AddHeader("Content-Range", $"bytes {from}-{from + part.Length - 1}/{length}");
        return part;
    }

    private byte[] List(HttpListenerRequest request)
    {
        // A backup of this benchmark has one timeline.
        string after = request.QueryString["continuation-token"] ?? request.QueryString["start-after"] ?? "";
        int found = Array.BinarySearch(_names, after, StringComparer.Ordinal);
        string[] page = [.. _names.Skip(found < 0 ? ~found : found + 1).Take(PageSize)];
        string content = string.IsNullOrEmpty(request.QueryString["prefix"])
            ? $"<CommonPrefixes><Prefix>{Path.GetDirectoryName(_names[0])}/</Prefix></CommonPrefixes>"
            : string.Concat(page.Select(static name => $"<Contents><Key>{name}</Key></Contents>"))
                + (page.Length < PageSize ? ""
                    : $"<IsTruncated>true</IsTruncated><NextContinuationToken>{page[^1]}</NextContinuationToken>");
        return Encoding.UTF8.GetBytes($"<ListBucketResult><Name>bucket</Name>{content}</ListBucketResult>");
    }
}
